/** What SIGTERM does to the work of a real program that sets no option about its end. */

import { assertEquals } from "@std/assert";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime, runtimeAt } from "../../../support/base/runtimes.ts";
import { IS_FULL_RUN } from "../../../support/base/full_run.ts";
import { install, Running } from "../../package/releases/projects.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { freeAddresses } from "../../../support/harness/addresses.ts";
import { until } from "../../../support/harness/waiting.ts";

const project = await install([]);
addEventListener("unload", () => project[Symbol.dispose]());
Deno.copyFileSync(new URL("default_program.mjs", import.meta.url), `${project.cwd}/program.mjs`);

const RUNTIMES = [
  await runtimeAt("Node", "node"),
  await runtimeAt("Deno", Deno.execPath()),
  await fetchRuntime("Bun", "1", OUTPUT),
];
const BOTH = ["a witness", "fixed voters"];
/** The habit, its set-ups, what it prints, and how it ends. */
const ROWS = [
  ["has no listener", BOTH, "aborted saved", "SIGTERM"],
  ["waits in lead()", BOTH, "aborted saved", "SIGTERM"],
  ["waits in lead(), and closes in a listener", BOTH, "aborted saved", 1],
  ["drains", BOTH, "leads aborted saved", 0],
  ["goes on in a listener", ["fixed voters"], "aborted is open saved", 0],
  ["has routes, and goes on in a listener", ["fixed voters"], "leads aborted saved", 0],
  ["retries lead() at once", ["fixed voters"], "aborted saved", "SIGTERM"],
  ["retries whileLeading() at once", ["fixed voters"], "aborted saved", "SIGTERM"],
  ["retries runOnce() at once", ["a witness"], "aborted saved", "SIGTERM"],
  ["publishes all the time", ["fixed voters"], "aborted saved", "SIGTERM"],
  ["exits if its listener is alone", ["fixed voters"], "aborted", 7],
  ["exits during a request", ["fixed voters"], "aborted", 7],
];

for (const { name, program: node } of RUNTIMES) {
  for (const [habit, setUps, prints, ends] of IS_FULL_RUN || name === "Node" ? ROWS : ROWS.slice(0, 1)) {
    Deno.test(`${name}: after SIGTERM, a program that ${habit} prints "${prints}"`, async () => {
      await Promise.all(setUps.map(async (setUp) => {
        using directory = temporaryFolder();
        const place = setUp === "a witness" ? directory.cwd : (await freeAddresses(1))[0];
        const args = [...name === "Deno" ? ["run", "-A", "--quiet"] : [], "program.mjs", habit, place];
        await using program = new Running({ cwd: project.cwd, node }, args, { DENO_DIR: `${project.cwd}/deno_cache` });
        await until("the program is up", () => program.lines.includes("up") || program.isOver, 60_000);
        program.signal("SIGTERM");
        const { signal, code } = await program.overWithin(60_000);
        assertEquals(
          [setUp, program.lines.slice(1).join(" "), signal ?? code],
          [setUp, prints, name === "Deno" && ends === "SIGTERM" ? 143 : ends],
          program.stderr,
        );
      }));
    });
  }
}
