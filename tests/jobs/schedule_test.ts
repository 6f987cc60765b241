import { assert, assertEquals, assertGreater, assertLess, assertMatch } from "@std/assert";
import { jobsOf, schedule } from "../../src/jobs/mod.ts";
import { cluster, EVERY_MINUTE, EVERY_SECOND, logged, recordOf, SECOND, skew } from "./scene.ts";

const MINUTE = 60 * SECOND;
const EPOCH = Date.UTC(2100, 0);
const minutes = (runs) => runs.map(({ at }) => (at - EPOCH) / MINUTE);

function onAll(scene, runs, { pattern = EVERY_MINUTE, ms = 0, members = scene.members(), ...options } = {}) {
  return members.map((member) => schedule(member, "report", pattern, logged(scene, runs, member, ms), options));
}

const runUntil = (scene, minute) => scene.run(minute * MINUTE - scene.network.now);

Deno.test("each firing runs once and on time, costs two writes and one for the history, and an idle job none", async () => {
  await using scene = await cluster(3);
  const runs = [];
  const [report] = onAll(scene, runs);
  await runUntil(scene, 0.5);
  const { writes } = scene.jobs;
  assertEquals(report.next(), new Date(EPOCH + MINUTE));
  await runUntil(scene, 0.99);
  assertEquals([scene.jobs.writes, runs], [writes, []]);
  await runUntil(scene, 3.5);
  assertEquals([minutes(runs), scene.jobs.writes - writes, scene.warnings], [[1, 2, 3], 9, []]);
  for (const { at, from } of runs) assertLess(EPOCH + from - at, 10);
  for (const member of scene.members()) {
    const [{ last, next, overdueSince }] = jobsOf(member);
    assertEquals([last.at, last.outcome, next, overdueSince], [
      EPOCH + 3 * MINUTE,
      "succeeded",
      EPOCH + 4 * MINUTE,
      null,
    ]);
  }
});

Deno.test("jobs spread over members that start one after another", async () => {
  await using scene = await cluster(1);
  const runs = [];
  const declare = (member) => {
    for (let job = 0; job < 12; job++) schedule(member, `job-${job}`, EVERY_MINUTE, logged(scene, runs, member));
  };
  declare(scene.leader());
  await scene.run(5 * SECOND);
  scene.add(2).forEach(declare);
  await runUntil(scene, 1.5);
  assertEquals([runs.length, new Set(runs.map(({ member }) => member)).size], [12, 3]);
});

for (const [catchUp, expected] of [["none", [1, 5]], [undefined, [1, 4, 5]], ["all", [1, 2, 3, 4, 5]]]) {
  for (const cause of ["nobody runs", "the store is away"]) {
    Deno.test(`catchUp ${catchUp ?? "by default"} makes up ${expected.length - 2} of three firings while ${cause}`, async () => {
      await using scene = await cluster(1);
      const runs = [];
      onAll(scene, runs, { catchUp });
      await runUntil(scene, 1.5);
      if (cause === "nobody runs") await scene.close(scene.members());
      else scene.jobs.set({ away: true });
      await runUntil(scene, 4.5);
      if (cause === "nobody runs") onAll(scene, runs, { catchUp, members: scene.add(1) });
      else {
        assertMatch(scene.warnings.join(), /"report" wait, because their store fails/);
        assertEquals(jobsOf(scene.leader())[0].overdueSince, EPOCH + 2 * MINUTE);
        scene.jobs.set({ away: false });
      }
      await runUntil(scene, 5.5);
      assertEquals(minutes(runs), expected);
    });
  }
}

Deno.test("catching up on all is bounded, with a warning", async () => {
  await using scene = await cluster(1);
  const runs = [];
  const options = { pattern: EVERY_SECOND, catchUp: "all" };
  onAll(scene, runs, options);
  await scene.run(2 * SECOND);
  await scene.close(scene.members());
  await scene.run(24 * 60 * MINUTE);
  const since = EPOCH + scene.network.now;
  onAll(scene, runs.splice(0) && runs, { ...options, members: scene.add(1) });
  await scene.until(() => runs.at(-1)?.at > since);
  assert(runs.length > 990 && runs.length <= 1005, `${runs.length} runs`);
  assertMatch(scene.warnings.join(), /only its last 1000 missed firings/);
});

for (const rerun of [true, false]) {
  Deno.test(`a firing whose runner dies is ${rerun ? "run again" : "skipped"}`, async () => {
    await using scene = await cluster(3);
    const runs = [];
    onAll(scene, runs, { ms: 10 * SECOND, rerun });
    await scene.until(() => runs.length === 1);
    await scene.kill([runs[0].member]);
    await scene.run(20 * SECOND);
    assertEquals(jobsOf(scene.members()[0])[0].last.outcome, rerun ? "succeeded" : "lost");
    await runUntil(scene, 2.5);
    assertEquals(
      [minutes(runs), runs.map(({ attempt }) => attempt)],
      rerun ? [[1, 1, 2], [1, 2, 1]] : [[1, 2], [1, 1]],
    );
  });
}

Deno.test("a job that throws is reported, is not run again, and goes on", async () => {
  await using scene = await cluster(1);
  const [member, errors] = [scene.leader(), []];
  const fail = () => Promise.reject(new Error("no paper"));
  schedule(member, "loud", EVERY_MINUTE, fail);
  schedule(member, "quiet", EVERY_MINUTE, fail, { onError: (error, at) => errors.push([error.message, at.getTime()]) });
  schedule(member, "worse", EVERY_MINUTE, fail, { onError: fail });
  await runUntil(scene, 2.5);
  assertEquals(errors, [["no paper", EPOCH + MINUTE], ["no paper", EPOCH + 2 * MINUTE]]);
  assertEquals(
    scene.warnings.filter((text) => /"(loud|worse)" has failed for 2100-01-01T00:0[12]/.test(text)).length,
    4,
  );
  assertEquals(jobsOf(member).map(({ failures, last }) => [failures, last.error]), Array(3).fill([2, "no paper"]));
});

Deno.test("a run that takes longer than the period delays the next, and stop() lets it finish", async () => {
  await using scene = await cluster(2);
  const runs = [];
  const members = scene.members();
  const schedules = onAll(scene, runs, { pattern: "*/5 * * * * *", ms: 12 * SECOND });
  await scene.until(() => runs.length === 3);
  const own = schedules[members.indexOf(runs[2].member)];
  await own.stop();
  assertEquals([runs[2].isAborted, own.next(), jobsOf(runs[2].member)], [false, null, []]);
  await scene.until(() => runs.length === 4);
  assert(runs[3].member !== runs[2].member && runs.slice(1).every(({ from }, place) => from >= runs[place].to));
});

Deno.test("a job can stop its schedule and close its member", async () => {
  await using scene = await cluster(1);
  const [member, steps] = [scene.leader(), []];
  const report = schedule(member, "report", EVERY_SECOND, async () => {
    await report.stop();
    steps.push("stopped");
    await member.close();
    steps.push("closed");
  });
  await scene.until(() => steps.length === 1, 3 * SECOND);
  // A close() inside the work is held for 5 s.
  await scene.until(() => steps.length === 2, 5 * SECOND + 1);
});

Deno.test("a recorded firing in the future causes a warning, and nothing runs twice", async () => {
  await using scene = await cluster(1);
  const runs = [];
  skew(scene.leader(), 5 * MINUTE);
  onAll(scene, runs);
  await scene.until(() => runs.length === 1);
  await scene.close(scene.members());
  onAll(scene, runs, { members: scene.add(1) });
  await runUntil(scene, 7.5);
  assertEquals(minutes(runs), [6, 7]);
  assertEquals(scene.warnings.filter((text) => /already has the time 2100-01-01T00:06:00.*clock/.test(text)).length, 1);
});

for (const [gap, expected] of [[[3.5, 3.6], [5]], [[9.5, 10.5], [10]]]) {
  Deno.test(`a new pattern makes up a firing only if the old one missed one: down from minute ${gap.join(" to ")}`, async () => {
    await using scene = await cluster(1);
    const runs = [];
    onAll(scene, runs, { pattern: "10 * * * *" });
    await runUntil(scene, gap[0]);
    await scene.close(scene.members());
    await runUntil(scene, gap[1]);
    onAll(scene, runs, { pattern: "2,5,10 * * * *", members: scene.add(1) });
    await runUntil(scene, gap[1] + 2);
    assertEquals(minutes(runs), expected);
  });
}

Deno.test("while two patterns are rolled out, no time runs twice, and the new one prevails", async () => {
  await using scene = await cluster(3);
  const runs = [];
  onAll(scene, runs, { pattern: "*/2 * * * * *" });
  for (const old of scene.members()) {
    onAll(scene, runs, { pattern: "*/3 * * * * *", members: scene.add(1) });
    await scene.run(10 * SECOND);
    await scene.close([old]);
  }
  await scene.run(10 * SECOND);
  for (const [place, { at }] of runs.slice(1).entries()) {
    assertGreater(at, runs[place].at);
    assertLess(at - runs[place].at, 4 * SECOND);
  }
  assertEquals(runs.slice(-3).map(({ at }) => at % 3000), [0, 0, 0]);
});

Deno.test("a changed jitter is recorded before the next firing", async () => {
  await using scene = await cluster(1);
  for (const jitter of [10 * SECOND, 20 * SECOND, undefined]) {
    const [report] = onAll(scene, [], { pattern: "0 3 * * *", jitter });
    await scene.run(5 * SECOND);
    assertEquals((await recordOf(scene, "report")).plan.jitter, jitter);
    await Promise.all([report.stop(), scene.run(SECOND)]);
  }
});
