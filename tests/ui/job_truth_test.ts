/** What the page and the command line say of a job after a cancel, a retry or a crash. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { jobLines } from "../../src/cli/output/job_lines.ts";
import { runTable } from "../../src/cli/jobs/tables.ts";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { excusedUntil } from "../../src/jobs/rules/latest_ending.ts";
import { jobStatusOf, sidecarJobOf } from "../../src/sidecar/jobs.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { JobNotes } from "../../src/ui/job_notes.ts";
import { page } from "../../src/ui/mod.ts";
import { jobTextsOf } from "../../src/ui/page/job_words.ts";
import { quiet } from "../../support/harness/members.ts";
import { overviewFrom } from "./troubled_cluster.ts";

const MINUTE = 60_000;
/** When the clock of a fake member begins. */
const START = Date.UTC(2100, 0);
const fail = ({ at }) => Promise.reject(new Error(`no ${at.getUTCMinutes()}`));
const hang = ({ signal }) => new Promise((end) => signal.addEventListener("abort", end));

/** A member with the job "a", which calls `job.work`. */
function jobThat(work, { pattern = "* * * * *", ...options } = {}) {
  const fake = new FakeDemocracy({ logger: quiet });
  const admin = jobAdmin(fake);
  const job = {
    work,
    admin,
    fake,
    stop: schedule(fake, "a", pattern, (run) => job.work(run), { patience: 1000, ...options }).stop,
    /** Returns the row's state and error, and the faults in the top line. */
    async shown() {
      const { jobs: [row], faults, now } = await overviewFrom(page(fake));
      return [row.state, jobTextsOf(row, now).error, ...faults.map(({ fault }) => fault)];
    },
    [Symbol.asyncDispose]: () => Promise.all([fake.close(), fake.advance(MINUTE)]),
  };
  return job;
}

Deno.test("the firings that a cancelled run has held up are not overdue, but a later one is", async () => {
  await using job = jobThat(hang, { catchUp: "none" });
  await job.fake.advance(3 * MINUTE + 15_000);
  assertEquals(await job.shown(), ["hung", "", "hung"]);
  await job.admin.cancel("a");
  for (const ms of [2000, 40_000]) {
    await job.fake.advance(ms);
    assertEquals(await job.shown(), ["cancelled", ""]);
  }
  await job.stop();
  await job.fake.advance(MINUTE);
  assertEquals(await job.shown(), ["overdue", "", "overdue"]);
});

Deno.test("firings behind a cancelled wait are not overdue while the command travels", async () => {
  await using job = jobThat(fail, { pattern: "*/20 * * * * *", catchUp: "all", retries: 9, backoff: MINUTE });
  await job.fake.advance(55_000);
  await job.stop();
  await job.admin.cancel("a");
  assertEquals(await job.shown(), ["failing", "no 0", "failing"]);
  await job.fake.advance(36_000);
  assertEquals(await job.shown(), ["overdue", "no 0", "overdue"]);
});

Deno.test("no other command hides an overdue job after a cancel", async () => {
  await using job = jobThat(hang);
  await job.fake.advance(MINUTE + 5000);
  await job.admin.cancel("a");
  await job.fake.advance(2000);
  await job.stop();
  await job.fake.advance(2 * MINUTE);
  await job.admin.trigger("a");
  assertEquals(await job.shown(), ["overdue", "", "overdue"]);
});

Deno.test("a run that ignores its cancel stays hung, and the firings behind it are excused only from its end", async () => {
  for (const catchUp of ["none", "all"]) {
    const end = Promise.withResolvers();
    await using job = jobThat(() => end.promise, { pattern: "0 * * * *", catchUp, patience: 10 * MINUTE });
    await job.fake.advance(130 * MINUTE);
    await job.admin.cancel("a");
    await job.fake.advance(2000);
    assertEquals(await job.shown(), ["hung", "", "hung"]);
    await job.fake.advance(MINUTE);
    const stopped = job.stop();
    end.resolve();
    await Promise.all([stopped, job.fake.advance(2000)]);
    assertEquals(await job.shown(), ["cancelled", ""], catchUp);
  }
});

Deno.test("a cancel excuses no firing for long that it has not freed, also by a clock that is ahead", () => {
  const now = START + 60 * MINUTE;
  const last = { at: START, startedAt: START, duration: 5, attempt: 1, outcome: "failed", isCancelled: true };
  for (const cancelledAt of [now - MINUTE, now + MINUTE]) {
    assertEquals(excusedUntil({ last, failures: 0 }, { cancelledAt }, false, now), START + 5);
  }
});

Deno.test("firings that must all run are not overdue while they catch up after a cancel, but if nobody runs them", async () => {
  for (const isStopped of [false, true]) {
    await using job = jobThat(hang, { pattern: "0 * * * *", catchUp: "all" });
    await job.fake.advance(190 * MINUTE);
    const end = Promise.withResolvers();
    job.work = () => end.promise;
    const cancelled = job.admin.cancel("a");
    // The pause keeps the next run from beginning before the schedule has stopped.
    if (isStopped) await job.admin.pause("a");
    await cancelled;
    await job.fake.advance(2000);
    if (isStopped) await job.stop().then(() => job.admin.resume("a"));
    assertEquals(await job.shown(), [isStopped ? "cancelled" : "running", ""]);
    end.resolve();
    await job.fake.advance(MINUTE);
    assertEquals((await job.shown())[0], isStopped ? "overdue" : "ok");
  }
});

Deno.test("an old cancel does not hide the errors of a later firing", async () => {
  await using job = jobThat(hang, { retries: 5, backoff: 1000 });
  await job.fake.advance(MINUTE + 5000);
  await job.admin.cancel("a");
  const end = Promise.withResolvers();
  job.work = (run) => run.attempt < 3 ? fail(run) : end.promise;
  await job.fake.advance(MINUTE + 10_000);
  assertEquals(await job.shown(), ["failing", "2 failed attempts in a row. Earlier attempt: no 2", "failing"]);
  end.resolve();
});

Deno.test("a command that the browser sends again is carried out once", async () => {
  let runs = 0;
  await using job = jobThat(() => void runs++, { pattern: "0 3 29 2 *" });
  const handler = page(job.fake, { actions: true });
  for (const [key, expected] of [["first", 1], ["first", 1], ["second", 2]]) {
    const init = { method: "POST", headers: { "x-democracy-page": "1", "idempotency-key": key } };
    const response = await handler(new Request("http://app.example/?part=command&deed=trigger&job=a", init));
    await job.fake.advance(2000);
    assertEquals([(await response.text()).trim(), runs], ["Stored", expected]);
  }
});

Deno.test("a cancel does not end a failure, and neither does the run after it until it succeeds", async () => {
  await using job = jobThat(fail);
  await job.fake.advance(MINUTE + 5000);
  job.work = hang;
  await job.fake.advance(MINUTE);
  const failing = ["failing", "Earlier attempt: no 1", "failing"];
  assertEquals(await job.shown(), failing);
  const end = Promise.withResolvers();
  job.work = () => end.promise;
  await job.admin.cancel("a");
  await job.fake.advance(MINUTE);
  assertEquals([await job.shown(), (await job.admin.list())[0].latestEnding], [failing, "cancelled"]);
  end.resolve();
  await job.fake.advance(1000);
  assertEquals(await job.shown(), ["ok", ""]);
});

Deno.test("the retry of an old firing leaves a job failing until a later firing succeeds", async () => {
  const ways = {
    retry: (job) => job.admin.retry("a"),
    trigger: (job) => job.admin.trigger("a"),
    firing: (job) => job.fake.advance(MINUTE),
  };
  for (const [way, succeed] of Object.entries(ways)) {
    await using job = jobThat(fail);
    await job.fake.advance(3 * MINUTE + 5000);
    const end = Promise.withResolvers();
    job.work = () => end.promise;
    await job.admin.retry("a", { at: START + MINUTE });
    for (const outcome of ["running", "succeeded"]) {
      await job.fake.advance(2000);
      const [status] = await job.admin.list();
      assertEquals([status.last.at, status.last.outcome], [START + MINUTE, outcome]);
      assertEquals(await job.shown(), ["failing", "The latest firing has failed: no 3", "failing"]);
      assertMatch(jobLines([status], 0).join("\n"), /failing: 1\n.*the latest firing has failed/u);
      end.resolve();
    }
    await succeed(job);
    await job.fake.advance(2000);
    assertEquals(await job.shown(), ["ok", ""], way);
    await job.admin.retry("a", { at: START + 2 * MINUTE });
    await job.fake.advance(2000);
    assertEquals(await job.shown(), ["ok", ""], `another old retry after the ${way}`);
  }
});

Deno.test("a job stays failing in an operator's retry, but not while it repeats a run that was cut off", async () => {
  await using job = jobThat(fail, { pattern: "1 0 * * *" });
  await job.fake.advance(MINUTE + 5000);
  job.work = hang;
  await job.admin.retry("a");
  await job.fake.advance(2000);
  assertEquals(await job.shown(), ["failing", "Earlier attempt: no 1", "failing"]);

  await using network = memoryNetwork();
  const members = network.cluster(3, { cluster: "shop", witness: network.witness(), logger: quiet });
  let runner;
  for (const member of members) {
    schedule(member, "a", "1 0 * * *", (run) => (runner = member, hang(run)), { patience: 1000 });
  }
  await network.advance(2 * MINUTE);
  void runner.close();
  await network.advance(MINUTE);
  const asked = overviewFrom(page(runner));
  await network.advance(1000);
  const { jobs: [{ state, failures }], faults } = await asked;
  assertEquals([state, failures, faults], ["retrying", 1, []]);
});

Deno.test("a cancel between attempts keeps the failure, and has its own time in the log", async () => {
  await using job = jobThat(fail, { pattern: "1 * * * *", retries: 5, backoff: 30 * MINUTE });
  await job.fake.advance(11 * MINUTE);
  const cancelled = await job.admin.cancel("a");
  const status = { ...(await job.admin.list())[0], last: cancelled };
  assertEquals(sidecarJobOf(status).last.cancelledAt, new Date(START + 11 * MINUTE).toJSON());
  assertEquals(jobStatusOf(sidecarJobOf(status)), status);
  job.work = () => {};
  // After the next run, only the history has the cancelled one.
  for (const ms of [0, 60 * MINUTE]) {
    await job.fake.advance(ms);
    const { notes } = await overviewFrom(page(job.fake));
    assertEquals(notes.map(({ at, text }) => [Math.floor((at - START) / MINUTE), text]), [
      [1, `failed on ${job.fake.id}: no 1`],
      [11, "had its remaining attempts cancelled"],
    ]);
  }
});

Deno.test("after a trigger, a pause and a cancel, no run begins", async () => {
  let runs = 0;
  await using job = jobThat((run) => (runs++, hang(run)));
  await job.fake.advance(3 * MINUTE);
  for (const verb of ["trigger", "pause", "cancel"]) await job.admin[verb]("a");
  await job.fake.advance(5 * MINUTE);
  assertEquals([runs, await job.shown()], [1, ["paused", ""]]);
});

Deno.test("the history says which runs were triggered", async () => {
  await using job = jobThat(() => {});
  await job.admin.trigger("a");
  await job.fake.advance(MINUTE + 5000);
  await job.admin.trigger("a");
  await job.fake.advance(2000);
  const runs = await job.admin.history("a");
  assertEquals(runs.map(({ isTriggered }) => isTriggered), [true, undefined, true]);
  assertEquals(runTable(runs, 0).map((line) => line.includes("Z (triggered)")), [false, true, false, true]);
});

Deno.test("the log dates a crashed run's loss at the time when it was found", async () => {
  await using network = memoryNetwork();
  const members = network.cluster(3, { cluster: "shop", witness: network.witness(), logger: quiet });
  let runner;
  for (const member of members) {
    schedule(member, "a", "1 0 * * *", (run) => run.attempt === 1 && (runner = member, hang(run)));
  }
  await network.advance(10 * MINUTE);
  const crashedAt = network.now;
  await network.crash(runner);
  await network.advance(MINUTE);
  const viewer = members.find((member) => member !== runner);
  const asked = Promise.all([overviewFrom(page(viewer)), jobAdmin(viewer).list()]);
  await network.advance(1000);
  const [{ notes: [note], jobs: [{ runs: [repeated, lost] }] }, [status]] = await asked;
  assertMatch(note.text, /^lost a run/u);
  assert(note.at >= crashedAt && note.at <= repeated.startedAt, `${note.at} after ${crashedAt}`);

  const withLoss = { ...status, last: lost };
  assertEquals(sidecarJobOf(withLoss).last.lostAt, new Date(note.at).toJSON());
  assertEquals(jobStatusOf(sidecarJobOf(withLoss)), withLoss);

  const notes = new JobNotes();
  notes.see([{ name: "a", runs: [{ ...lost, lostAt: undefined, error: null }] }]);
  assertEquals(notes.with([]).map(({ at, text }) => [at, text]), [[lost.startedAt, "began a run that was later lost"]]);
});
