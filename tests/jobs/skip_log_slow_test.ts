import { assertEquals } from "@std/assert";
import { runOnce } from "../../src/jobs/mod.ts";
import { quiet } from "../../support/harness/members.ts";
import { cluster, SECOND, watched } from "./scene.ts";

const nothing = () => {};

/** A cluster that has done `count` jobs, and a member `late` that has yet to declare them. */
async function afterJobs(count) {
  const lines = [];
  const info = (text, fields) => fields.event === "jobs-skipped" && lines.push({ text, ...fields });
  const scene = await cluster(2, { logger: { ...quiet, info } });
  const names = Array.from({ length: count }, (_, index) => `m${index + 1}`);
  const finish = async (promise) => {
    const call = watched(promise);
    await scene.until(() => call.state !== "pending");
    await promise;
    await scene.run(20 * SECOND);
  };
  await finish(Promise.all(scene.members().map((member) => together(member, names))));
  assertEquals(lines, [], "neither the runner nor a member that waits for it skips a job");
  return Object.assign(scene, { lines, names, finish, late: scene.start() });
}

const together = (member, names) => Promise.all(names.map((name) => runOnce(member, name, nothing)));

async function inTurn(member, names) {
  for (const name of names) await runOnce(member, name, nothing);
}

for (const [declare, delay] of [[together, 5], [inTurn, 5], [inTurn, 1200]]) {
  Deno.test(`skipped jobs share one bounded line: ${declare.name}, with a store ${delay} ms away`, async () => {
    await using scene = await afterJobs(12);
    scene.jobs.set({ delay });
    await scene.finish(declare(scene.late, scene.names));
    assertEquals(scene.lines.map(({ count, jobs }) => [count, jobs]), [[12, scene.names.slice(2)]]);
    assertEquals(scene.lines[0].text.split(", ").at(-1), '"m12" and 2 before them');
  });
}

Deno.test("a member that closes at once still logs its skipped job", async () => {
  await using scene = await afterJobs(1);
  await inTurn(scene.late, scene.names);
  const closed = scene.late.close();
  assertEquals(scene.lines.map(({ text }) => text), ['Skipped a runOnce job that the store records as done: "m1"']);
  await scene.finish(closed);
  assertEquals(scene.lines.length, 1);
});

Deno.test("a later job gets its own line, and a repeated call none", async () => {
  await using scene = await afterJobs(2);
  await scene.finish(inTurn(scene.late, ["m1", "m1", "new", "new"]));
  await scene.finish(inTurn(scene.late, ["m1", "m2", "new"]));
  assertEquals(scene.lines.map(({ jobs }) => jobs), [["m1"], ["m2"]]);
});

Deno.test("a stream of skipped jobs gets a line each minute", async () => {
  await using scene = await afterJobs(70);
  for (const name of scene.names) {
    await runOnce(scene.late, name, nothing);
    await scene.run(900);
  }
  await scene.run(SECOND);
  assertEquals(scene.lines.map(({ count }) => count), [67, 3]);
});
