/** Holds today's package against the programs, declarations and command of every release. */

import { assertEquals, assertMatch } from "@std/assert";
import { lostFacts } from "./command.ts";
import { consumerBreaks, CONSUMERS, unusedNames } from "./consumer.ts";
import { projectOf, typeBreaks } from "./declarations.ts";
import { readFixture } from "./fixtures.ts";
import { FOR_CONSUMERS, install } from "./projects.ts";
import { RELEASES } from "../../../scripts/release/releases.ts";

/** Where two releases conflict, the later one stands. "Upgrading" gives the step. Add nothing here. */
const CONFLICTS: Readonly<Record<string, readonly string[]>> = {
  "9639f21": ["kubernetes().secret may now be an object", "KubernetesMember.secret may now be an object"],
};

Deno.test("programs for every release keep working", async ({ step }) => {
  using today = await install([FOR_CONSUMERS]);
  await step("the consumers use every public name, compile and run", async () => {
    assertEquals(unusedNames(today, CONSUMERS), [], "use these in a new consumer, for the next release");
    await Deno.writeTextFile(`${today.cwd}/wrong.mts`, 'export { missing } from "@polis/democracy";');
    const breaks = await consumerBreaks(today, [...CONSUMERS, "wrong.mts"]);
    assertEquals(breaks.filter((text) => !text.includes("wrong.mts")), []);
    assertMatch(breaks.join("\n"), /^line 1 of wrong\.mts.*\nwrong\.mts does not run/u);
  });
  for (const { commit } of RELEASES) {
    await step(`${commit}: every type keeps its members and parameters`, () => {
      // Below today's project, it finds the same other packages.
      const release = projectOf(`${today.cwd}/${commit}`, readFixture(commit, "types.json"));
      assertEquals(typeBreaks(release, today), CONFLICTS[commit] ?? []);
    });
  }
  await step("commands, flags, variables, exit codes, routes, fields and metrics stay", async () => {
    assertEquals(await lostFacts(today), []);
  });
});
