/** Firings and retries that are owed when a command comes, or when their leader cannot claim them. */

import { assertEquals, assertMatch } from "@std/assert";
import { holderOf } from "../../src/host/work/holder.ts";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { pausesIn, withPause } from "../../src/jobs/rules/pauses.ts";
import { cluster, logged, refusal, said, SECOND, skew, through } from "./scene.ts";

const CALM = { interval: 300 };
const EPOCH = Date.UTC(2100, 0);
const EVERY_10_S = "*/10 * * * * *";
const AT_10_S = "10 0 * * * *";
const runUntil = (scene, seconds) => scene.run(seconds * SECOND - scene.network.now);

/**
 * Plays `steps`, which are keyed by their second, until the second `end`. The operator's clock is `ahead` by some seconds.
 * Returns the runs as "AT:ATTEMPT", with a "t" if the fence is told of a trigger, and the reports with short times.
 */
async function play({ pattern = EVERY_10_S, firstTakes = 0, fails = () => false, ahead = 0, ...options }, steps, end) {
  await using scene = await cluster(2, CALM);
  const [[member, operator], runs] = [scene.members(), []];
  skew(operator, ahead * SECOND);
  const work = async (run) => {
    const name = `${holderOf(run).firing.isTriggered ? "t" : ""}${(run.at - EPOCH) / SECOND}:${run.attempt}`;
    if (runs.push(name) === 1) await scene.network.sleep(firstTakes * SECOND);
    if (fails(name)) await refusal();
  };
  const declare = (member) => schedule(member, "report", pattern, work, options);
  declare(member);
  const acts = { ...jobAdmin(operator), close: () => scene.close([member]), start: () => declare(scene.start()) };
  for (const [second, verb] of Object.entries(steps)) {
    await runUntil(scene, second);
    await acts[verb]("report");
  }
  await runUntil(scene, end);
  const reports = said(scene, /has skipped|given up/).join("\n").replace(
    /2100-01-01T00:|\.\d+Z|The job "report" has |\. To finish it.*/g,
    "",
  );
  return { runs: runs.join(" "), reports, status: (await acts.list())[0] };
}

const TWO_PAUSES = { 25: "pause", 35: "resume", 55: "pause", 65: "resume" };

Deno.test("a backlog outlasts two pauses and a restart, without the firings that were due in them", async () => {
  const { runs, reports } = await play({ catchUp: "all" }, { 12: "close", ...TWO_PAUSES, 66: "start" }, 75);
  assertEquals(runs, "10:1 20:1 40:1 50:1 70:1");
  assertMatch(
    reports,
    /^skipped its firing of 00:30, because it was paused.*\nskipped its firing of 01:00, .*paused.*$/,
  );
});

Deno.test("a firing from before a pause is overdue after it", async () => {
  assertEquals((await play({}, { 12: "close", ...TWO_PAUSES }, 66)).status.overdueSince, EPOCH + 20 * SECOND);
});

Deno.test("catchUp last runs the last firing outside the pauses, and reports only the others outside them", async () => {
  const { runs, reports } = await play({ firstTakes: 57 }, TWO_PAUSES, 75);
  assertEquals(runs, "10:1 50:1 70:1");
  assertMatch(reports, /^skipped its firing of 00:20, .*until 01:07.*\nskipped its firing of 00:40, .*until 01:07.*$/);
});

Deno.test("a firing that waits for its jitter outlasts a pause, or is reported with that cause", async () => {
  const [options, steps] = [{ pattern: AT_10_S, jitter: 30 * SECOND }, { 11: "pause", 55: "resume" }];
  assertEquals((await play(options, steps, 60)).runs, "10:1");
  const { reports } = await play({ ...options, catchUp: "none" }, steps, 60);
  assertMatch(reports, /^skipped its firing of 00:10, because it was paused at 00:11.*$/);
});

Deno.test("a pause by a clock that is an hour ahead covers the firings that were due in it", async () => {
  const options = { catchUp: "all", firstTakes: 37, ahead: 3600 };
  const { runs, reports } = await play(options, { 25: "pause", 45: "resume" }, 55);
  assertEquals(runs, "10:1 20:1 50:1");
  assertMatch(reports, /^skipped 2 firings, from 00:30 to 00:40, because it was paused.*$/);
});

Deno.test("a control keeps the eight longest pauses that the job has not got past", () => {
  let control = {};
  for (let count = 1; count <= 12; count++) {
    control = { ...withPause(control, 100 * count, 150), isPaused: undefined, resumedAt: 99 * count + 20 };
  }
  assertEquals(pausesIn(control).map(([from]) => from / 100), [2, 3, 4, 5, 6, 7, 8, 9, 12]);
});

Deno.test("a trigger does not hide the long run for which firings are skipped", async () => {
  const { runs, reports } = await play({ firstTakes: 25 }, { 15: "trigger" }, 39);
  assertEquals(runs, "10:1 t15:1 30:1");
  assertMatch(reports, /^skipped its firing of 00:20, because its run for 00:10 lasted until 00:35.*$/);
});

Deno.test("with catchUp none, a short overrun is named as the cause of the firing that the next replaces", async () => {
  const { runs, reports } = await play({ pattern: "10-12 0 * * * *", catchUp: "none", firstTakes: 2.5 }, {}, 15);
  assertEquals(runs, "10:1 12:1");
  assertMatch(reports, /^skipped its firing of 00:11, because its run for 00:10 lasted until 00:12.* the next is due$/);
});

Deno.test("a retry that has long ended is not blamed for a skipped firing", async () => {
  const { reports } = await play({ retries: 1, fails: (name) => name === "10:1" }, { 15: "close", 32: "start" }, 39);
  assertMatch(reports, /^skipped its firing of 00:20, because no member was running the job.*$/);
});

const FAILING = { pattern: AT_10_S, retries: 2, backoff: 10 * SECOND, fails: () => true };

for (const at of [12, 10]) {
  Deno.test(`the firing of 10 s and a trigger of ${at} s each get their own retries, also after a restart`, async () => {
    const { runs, reports } = await play(
      { ...FAILING, ahead: at - 12 },
      { 12: "trigger", 14: "close", 16: "start" },
      70,
    );
    assertEquals(runs, `10:1 t${at}:1 10:2 t${at}:2 10:3 t${at}:3`);
    assertEquals(reports, [10, at].map((at) => `given up its firing of 00:${at} after 3 attempts`).join("\n"));
  });
}

for (
  const [why, options, steps, ran, ended] of [
    ["it was triggered again", {}, { 14: "trigger" }, " t14:1 10:2", [12]],
    ["its next firing is due", { pattern: "10,15 0 * * * *" }, {}, " 15:1", [10, 12]],
  ]
) {
  Deno.test(`retries that end since ${why} are reported`, async () => {
    const { runs, reports } = await play({ ...FAILING, ...options }, { 12: "trigger", ...steps }, 23);
    assertEquals(runs, `10:1 t12:1${ran}`);
    assertEquals(reports, ended.map((at) => `given up its firing of 00:${at} since ${why}: refused`).join("\n"));
  });
}

/** Two members with a schedule that has not run yet. */
async function pair(storeOf) {
  const scene = Object.assign(await cluster(2, CALM), { runs: [] });
  for (const member of scene.members()) {
    const options = { store: storeOf?.(scene, member), catchUp: "none" };
    schedule(member, "report", "20 * * * * *", logged(scene, scene.runs, member), options);
  }
  await runUntil(scene, 12);
  scene.follower = scene.members().find((member) => member.elections()["job:report"].id !== member.id);
  return scene;
}

Deno.test("a leader whose writes hang costs no firing, before its first run and when the job returns to it", async () => {
  await using scene = await pair((scene, member) =>
    through(
      scene,
      (call) => call === "swap" && (scene.follower ?? member) !== member ? new Promise(() => {}) : undefined,
    )
  );
  await runUntil(scene, 150);
  assertEquals(scene.runs.map(({ at }) => (at - EPOCH) / SECOND), [20, 80, 140]);
});

Deno.test("a follower whose clock is 8 s ahead does not step in, before or after a run of the leader", async () => {
  await using scene = await pair();
  skew(scene.follower, 8 * SECOND);
  // Any command wakes it, so that it reads its new clock.
  await jobAdmin(scene.follower).resume("report");
  await runUntil(scene, 85);
  assertEquals(scene.runs.map(({ from }) => from), [20 * SECOND, 80 * SECOND]);
});
