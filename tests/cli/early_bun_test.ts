import { assertEquals, assertMatch } from "@std/assert";
import { capture } from "../../scripts/base/process.ts";

const COMMAND = import.meta.resolve("../../src/cli/mod.ts");

/** Runs `democracy --version` in a process that passes for this Bun. */
function runIn(version) {
  const program = `const { main } = await import("${COMMAND}");
    const order = (one, other) => one.localeCompare(other, "en", { numeric: true });
    globalThis.Bun = { version: "${version}", semver: { order } };
    Deno.exit(await main(["--version"]));`;
  return capture(Deno.execPath(), ["eval", "--quiet", program]);
}

Deno.test("the command refuses a Bun before 1.4.5", async () => {
  const [early, safe] = await Promise.all(["1.4.4", "1.4.5"].map(runIn));
  assertEquals([early.code, early.stdout, safe.code], [2, "", 0]);
  assertMatch(early.stderr, /needs Bun 1\.4\.5 or newer, got 1\.4\.4/u);
});
