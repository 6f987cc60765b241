/**
 * The recipes for node-cron and `Deno.cron`. The latter fires once a minute at most. Deno retries a run that throws,
 * and each attempt asks the coordinator again. The coordinator reads `isLeader()`, so a run does not wait for `settle`.
 */

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { docBlock } from "../../../support/harness/doc_pages.ts";
import { Project, withPattern } from "./project.ts";
import { assertHandsOver, holdReport, terminateInReport } from "./shutdown.ts";

const coordinator = await docBlock("js", "// coordinator.mjs");

/** Runs a recipe, and logs once its member has joined another. */
const mainOf = (recipe) =>
  `${recipe}
  const { logStep } = await import("./report.mjs");
  while (!democracy.isReady() || democracy.quorum().reachable < 2) await new Promise((go) => setTimeout(go, 20));
  logStep("joined");`;

/** Makes the first report of each process fail at its end. */
function failFirstReport(project) {
  const end = 'logStep("ended", { at });';
  project.edit("report.mjs", "export async", "let reports = 0;\nexport async");
  project.edit("report.mjs", end, `${end}\n  if (++reports === 1) throw new Error("bad report");`);
}

function assertFailureWasHarmless({ output }) {
  assertStringIncludes(output, "bad report");
  assert(!output.includes("after its signal aborted"), "the hand-over should not wait for the failed report");
}

Deno.test("node-cron runs each firing on the leader, which finishes its run on SIGTERM", async (t) => {
  await using project = new Project();
  await project.install(["node-cron"]);
  project.add(coordinator, mainOf(withPattern(await docBlock("js", "// node_cron.mjs"))));
  failFirstReport(project);
  const processes = [0, 1].map(() => project.start(["node", "node_cron.mjs"]));
  await project.until("both have joined", () => project.steps("joined").length === 2);
  await assertHandsOver(project, processes);
  assertFailureWasHarmless(project);

  await t.step("it exits with 1 if its member fails", async () => {
    await project.reset();
    const taken = createSocket("udp4");
    using stack = new DisposableStack();
    stack.defer(() => taken.close());
    await once(taken.bind(0, "127.0.0.1"), "listening");
    project.edit("node_cron.mjs", "patience:", `source: "127.0.0.1:${taken.address().port}", patience:`);
    const child = project.start(["node", "node_cron.mjs"]);
    await project.until(
      "it has said why and exited",
      () => child.exitCode === 1 && /in use|EADDRINUSE/u.test(project.output),
      60_000,
    );
  });
});

Deno.test("Deno.cron runs a firing on the leader only, which finishes it on SIGTERM", async () => {
  await using project = new Project();
  await project.install([]);
  const recipe = withPattern(await docBlock("js", "// deno_cron.mjs"), "* * * * *");
  project.add(coordinator, mainOf(recipe));
  project.edit("deno_cron.mjs", "if (!shouldRun())", 'logStep("fired");\n  if (!shouldRun())');
  failFirstReport(project);
  const command = [Deno.execPath(), "run", "-A", "--quiet", "--unstable-cron", "deno_cron.mjs"];
  const processes = [0, 1].map(() => project.start(command));
  await project.until("both have joined", () => project.steps("joined").length === 2);
  // A minute may have begun while they started.
  project.write("steps.log", "");
  holdReport(project);
  await project.until("both have fired", () => new Set(project.steps("fired").map(({ pid }) => pid)).size === 2);
  await terminateInReport(project, processes);
  assertEquals(project.steps("began").length, 1);
  assertFailureWasHarmless(project);
});
