/** Tests the public types with programs that use the packed package. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { consumerBreaks, CONSUMERS, consumersProject } from "./compile.ts";
import { publicNames } from "./public_names.ts";

Deno.test("the consumers", async ({ step }) => {
  using project = await consumersProject();
  await step("use every public name", () => {
    const names = publicNames(project);
    for (const name of ["Democracy", "whileLeading", "patience", "elected"]) assert(names.includes(name), name);
    const text = CONSUMERS.map((name) => Deno.readTextFileSync(`${project.cwd}/${name}`)).join("\n");
    const used = new Set(text.replaceAll(/^\s*\/\/.*$/gmu, "").match(/\w+/gu));
    assertEquals(names.filter((name) => !used.has(name)), [], "use these in tests/package/consumers/programs");
  });
  await step("compile and run", async () => {
    await Deno.writeTextFile(`${project.cwd}/wrong.mts`, 'export { missing } from "@polis/democracy";');
    const breaks = await consumerBreaks(project, [...CONSUMERS, "wrong.mts"]);
    assertEquals(breaks.filter((text) => !text.includes("wrong.mts")), []);
    assertMatch(breaks.join("\n"), /^line 1 of wrong\.mts.*\nwrong\.mts does not run/u);
  });
});
