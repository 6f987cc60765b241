/** The recipe for `bun --hot`. */

import { assertEquals } from "@std/assert";
import { OUTPUT } from "../../../scripts/build_npm.ts";
import { fetchRuntime } from "../../../support/base/runtimes.ts";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { Project, withPattern } from "./project.ts";
import { holdReport, terminateInReport } from "./shutdown.ts";

const bun = await fetchRuntime("Bun", "1", OUTPUT);

const MAIN = `import { democracy } from "./hot.mjs";
  import { logStep } from "./report.mjs";
  clearInterval(globalThis.watch);
  globalThis.watch = setInterval(() => logStep("seen", { id: democracy.id, ids: Object.keys(democracy.nodes()) }), 200);`;

Deno.test("bun --hot keeps one member and one schedule, and runs the edited job", async () => {
  await using project = new Project();
  await project.install([]);
  project.add(withPattern(await docBlock("js", "// hot.mjs")));
  project.write("main.mjs", MAIN);
  const process = project.start([bun.program, "--hot", "--no-clear-screen", "main.mjs"]);
  await project.assertReports(2);
  for (const [from, to] of [["first", "second"], ["second", "third"]]) {
    project.edit("report.mjs", `"${from}"`, `"${to}"`);
    await project.until(`the ${to} edition runs`, () => project.steps("ended").at(-1).edition === to);
    await project.assertReports(2);
  }
  const seen = project.steps("seen");
  assertEquals(seen.at(-1).edition, "third");
  assertEquals([...new Set(seen.flatMap(({ id, ids }) => [id, ...ids]))], [seen[0].id], "there should be one member");
  holdReport(project);
  await terminateInReport(project, [process]);
  assertEquals(project.output.match(/^.*error.*$/gim), null);
});
