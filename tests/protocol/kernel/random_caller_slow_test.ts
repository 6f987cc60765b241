import { assertEquals, assertGreater } from "@std/assert";
import { play } from "./caller.ts";
import { seen } from "./world.ts";

// KERNEL_SEEDS=100000 searches for longer.
const SEEDS = Number(Deno.env.get("KERNEL_SEEDS") ?? 1200);
const STEPS = 1000;

/** The functions that an entry exports as decisions or facts. */
function commandsOf(folder: string): string[] {
  const text = Deno.readTextFileSync(new URL(`../../../src/core/${folder}/mod.ts`, import.meta.url));
  const lists = text.slice(text.indexOf("// Decisions"), text.indexOf("// For the code")).matchAll(/\{([^}]*)\}/gu);
  return [...lists].flatMap(([, names]) => names!.split(",").map((name) => name.trim())).filter((name) =>
    /^\w+$/u.test(name)
  );
}

Deno.test("no sequence of calls to the kernel gives two leaders", () => {
  for (let seed = 1; seed <= SEEDS; seed++) play(seed, STEPS);

  const commands = [...commandsOf("lease"), ...commandsOf("voters")];
  assertGreater(commands.length, 30);
  assertEquals(commands.filter((name) => !seen.has(name)), [], "the caller should make every call that policy can");
  for (const what of ["a win under a list", "a win under a record", "a dropped set", "a wait's progress"]) {
    assertGreater(seen.get(what) ?? 0, SEEDS, `the seeds should often have ${what}`);
  }
});
