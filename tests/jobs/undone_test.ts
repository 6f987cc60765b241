/** Who tells of a firing that was given up, and for how long. */

import { assertEquals, assertRejects } from "@std/assert";
import { jobHostOf } from "../../src/jobs/job_host.ts";
import { firingNotes, jobLines } from "../../src/cli/output/job_lines.ts";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { endedIn, withoutRetriable } from "../../src/jobs/records/firing.ts";
import { Firings } from "../../src/jobs/rules/firings.ts";
import { Starts } from "../../src/jobs/rules/starts.ts";
import { countUndone } from "../../src/jobs/rules/undone.ts";
import { PrometheusText } from "../../src/metrics/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";
import { Board } from "../../src/ui/board.ts";
import { verdictOf } from "../../src/ui/page/verdict.ts";
import { quiet } from "../../support/harness/members.ts";

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

/** A job of each minute, whose first two firings throw until `isBroken` is cleared. It has run five times. */
async function minutely(options) {
  const fake = new FakeDemocracy({ now: 0, logger: quiet });
  const work = ({ at }) => job.isBroken && at <= 2 * MINUTE ? Promise.reject(new Error("broken")) : undefined;
  const job = {
    ...jobAdmin(fake),
    fake,
    isBroken: true,
    declare: () => job.handle = schedule(fake, "a", "* * * * *", work, options),
    gauge: () => Number(/^democracy_job_undone\S* (.*)$/mu.exec(new PrometheusText(fake).render())[1]),
    async page() {
      const overview = await new Board(fake).overview("", 0);
      const { title, details } = verdictOf({ overview, isLost: false });
      return [title, ...details, overview.jobs[0].state];
    },
    [Symbol.asyncDispose]: () => fake.close(),
  };
  job.declare();
  await fake.advance(5.5 * MINUTE);
  return job;
}

Deno.test("all: the gauge and the page count firings that were given up, until a retry succeeds", async () => {
  await using job = await minutely({ catchUp: "all" });
  assertEquals(await job.page(), [
    "2 firings are undone",
    'Given up: a. Retry, or run "democracy jobs dismiss NAME"',
    "undone",
  ]);
  await job.handle.stop();
  // No member declares the job now, so the listing has only the record.
  const [summary] = jobLines(await job.list(), jobHostOf(job.fake).clock.wall());
  assertEquals(summary, "jobs: 1, overdue: 0, failing: 0, undone firings: 2");
  job.declare();
  const counts = [];
  for (const act of ["nothing", "failed retry", "retry", "retry"]) {
    job.isBroken = act !== "retry";
    if (act !== "nothing") await job.retry("a");
    await job.fake.advance(5000);
    counts.push(job.gauge());
  }
  assertEquals([counts, await job.page()], [[2, 2, 1, 0], ["All is well", "ok"]]);
});

Deno.test("all: the page counts what an earlier release has given up, without waiting for the next firing", async () => {
  await using job = await minutely({ catchUp: "all" });
  await job.handle.stop();
  const { store, settings: { cluster }, over } = jobHostOf(job.fake);
  const text = await store.read(`${cluster}/jobs/a`, over);
  assertEquals(await store.swap(`${cluster}/jobs/a`, text, text.replace(',"catchUp":"all"', ""), over), true);
  job.declare();
  await job.fake.advance(5000);
  assertEquals((await job.page())[0], "2 firings are undone");
});

Deno.test("all: a pause hides no undone firing, and a retry that waits for its end counts as given", async () => {
  await using job = await minutely({ catchUp: "all" });
  await job.pause("a");
  await job.retry("a");
  assertEquals([job.gauge(), (await job.page())[0]], [1, "1 firing is undone"]);
});

Deno.test("all: dismissed firings no longer count and do not run, but one counts again if its retry fails", async () => {
  await using job = await minutely({ catchUp: "all" });
  const runs = (await job.history("a")).length;
  const lastNote = async () => firingNotes((await job.list())[0]).at(-1).split(":")[0];
  assertEquals(await lastNote(), "undone, until retried or dismissed");
  await job.dismiss("a");
  await job.fake.advance(5000);
  assertEquals([job.gauge(), await job.page(), (await job.history("a")).length], [0, ["All is well", "ok"], runs]);
  assertEquals(await lastNote(), "can be retried");
  // Other commands keep the dismissal.
  await job.pause("a");
  await job.resume("a");
  await job.retry("a");
  await job.fake.advance(5000);
  assertEquals([job.gauge(), (await job.list())[0].undone], [1, 1]);
});

Deno.test("dismiss is refused while no firing is given up", async () => {
  await using job = await minutely({ catchUp: "all" });
  schedule(job.fake, "b", "* * * * *", () => {});
  await job.fake.advance(MINUTE);
  await assertRejects(() => job.dismiss("b"), Error, 'Cannot dismiss the job "b": none of its firings is recorded as');
});

Deno.test("last: later firings take the place of those that were given up", async () => {
  await using job = await minutely({});
  assertEquals([job.gauge(), (await job.list())[0].givenUp.length], [0, 2]);
  await job.retry("a");
  await job.fake.advance(5000);
  assertEquals(job.gauge(), 1);
  await job.fake.advance(MINUTE);
  assertEquals([job.gauge(), await job.page()], [0, ["All is well", "ok"]]);
});

Deno.test("last: the retry of an older firing does not take the place of a later one, but the next firing does", async () => {
  await using fake = new FakeDemocracy({ now: 0, logger: quiet });
  const admin = jobAdmin(fake);
  let work = () => Promise.reject(new Error("broken"));
  schedule(fake, "a", "0 * * * *", () => work());
  const undoneAfter = async (ms) => {
    await fake.advance(ms);
    return (await admin.list())[0].undone ?? 0;
  };
  const counts = [await undoneAfter(2 * HOUR + MINUTE)];
  work = () => {};
  await admin.retry("a", { at: HOUR });
  counts.push(await undoneAfter(MINUTE));
  counts.push(await undoneAfter(HOUR));
  assertEquals(counts, [2, 1, 0]);
});

Deno.test("last: the retry of an older firing does not revive one that a later firing has replaced", async () => {
  await using fake = new FakeDemocracy({ now: 0, logger: quiet });
  const admin = jobAdmin(fake);
  let runs = 0;
  schedule(fake, "a", "0 * * * *", () => ++runs <= 2 && Promise.reject(new Error("broken")));
  await fake.advance(3 * HOUR + MINUTE);
  await admin.retry("a", { at: HOUR });
  await fake.advance(MINUTE);
  assertEquals([runs, (await admin.list())[0].undone], [4, undefined]);
});

Deno.test("last: a firing that a pause has skipped takes the place of none", async () => {
  await using fake = new FakeDemocracy({ now: 0, logger: quiet });
  const admin = jobAdmin(fake);
  let isBroken = true;
  schedule(fake, "a", "0 * * * *", () => isBroken && Promise.reject(new Error("broken")));
  await fake.advance(2 * HOUR + MINUTE);
  await admin.pause("a");
  await fake.advance(HOUR);
  await admin.resume("a");
  isBroken = false;
  await admin.retry("a", { at: HOUR });
  await fake.advance(MINUTE);
  const [{ failures, undone }] = await admin.list();
  assertEquals([failures, undone], [2, 1]);
});

Deno.test("last: a firing takes the place of a trigger that failed while the firing waited for its jitter", async () => {
  const jitter = 50 * MINUTE;
  assertEquals(new Starts(new Firings("0 * * * *"), "a", jitter).of(HOUR) > HOUR + 2 * MINUTE, true);
  await using fake = new FakeDemocracy({ now: HOUR - 1, logger: quiet });
  const admin = jobAdmin(fake);
  schedule(fake, "a", "0 * * * *", ({ at }) => at > HOUR && Promise.reject(new Error("broken")), { jitter });
  await fake.advance(MINUTE);
  await admin.trigger("a");
  const counts = [];
  for (const ms of [MINUTE, jitter]) {
    await fake.advance(ms);
    counts.push((await admin.list())[0].undone ?? 0);
  }
  assertEquals(counts, [1, 0]);
});

Deno.test("last: the filter finds a lost night while it raises the alert, and the top line stays green", async () => {
  await using fake = new FakeDemocracy({ now: 0, logger: quiet });
  schedule(fake, "a", "0 3 * * *", ({ at }) => at < DAY && Promise.reject(new Error("broken")));
  const seen = [];
  for (const ms of [DAY + 4 * HOUR, DAY]) {
    await fake.advance(ms);
    const overview = await new Board(fake).overview("undone", 0);
    seen.push([verdictOf({ overview, isLost: false }).title, ...overview.jobs.map(({ state }) => state)]);
  }
  assertEquals(seen, [["All is well", "ok"], ["All is well"]]);
});

Deno.test("a firing counts for a week, or without all until the second firing after its last attempt", () => {
  const record = { givenUp: [[3 * HOUR, 2, 4 * HOUR]] };
  for (
    const [pattern, needsEachFiring, endsAt] of [
      ["0 3 * * *", true, 7 * DAY + 4 * HOUR],
      ["0 3 * * *", false, 2 * DAY + 3 * HOUR],
      ["0 3 1 * *", false, 7 * DAY + 4 * HOUR],
    ]
  ) {
    const countAt = (now) => countUndone(record, {}, { firings: new Firings(pattern), needsEachFiring }, now);
    assertEquals([pattern, countAt(endsAt - 1), countAt(endsAt)], [pattern, 1, 0]);
  }
});

Deno.test("a firing whose progress the fence has dropped still counts, unless it was cancelled", () => {
  const record = { givenUp: [[HOUR, 1, HOUR], [2 * HOUR, 1, 2 * HOUR, true], [3 * HOUR, 1, 3 * HOUR, 0, 1]] };
  const schedule = { firings: new Firings("0 * * * *"), needsEachFiring: true };
  assertEquals(countUndone(withoutRetriable(record, endedIn(record)), {}, schedule, DAY), 2);
});

Deno.test("which later successes take the place of a firing that was given up", async () => {
  // Each step is the next firing, or a trigger. The clock starts on a Thursday at 00:00.
  for (
    const [pattern, catchUp, steps, expected] of [
      ["0 * * * *", "last", "fails succeeds", "1 0"],
      ["50,55 17 * * 4", "last", "fails succeeds", "1 0"],
      ["0 3 * * *", "last", "fails succeeds succeeds", "1 1 0"],
      ["0 3 * * *", "last", "fails trigger-succeeds succeeds", "1 0 0"],
      ["0 3 * * *", "last", "trigger-fails succeeds", "1 0"],
      ["0 * * * *", "all", "fails succeeds trigger-succeeds", "1 1 1"],
      ["0 * * * *", "all", "trigger-fails succeeds trigger-fails trigger-succeeds succeeds", "1 1 2 2 2"],
    ]
  ) {
    await using fake = new FakeDemocracy({ now: 0, logger: quiet });
    const [admin, counts] = [jobAdmin(fake), []];
    let step;
    schedule(fake, "a", pattern, () => step.endsWith("fails") && Promise.reject(new Error("broken")), { catchUp });
    await fake.advance(MINUTE);
    for (step of steps.split(" ")) {
      if (step.startsWith("trigger")) await admin.trigger("a");
      else await fake.advance((await admin.list())[0].next - jobHostOf(fake).clock.wall());
      await fake.advance(MINUTE);
      counts.push((await admin.list())[0].undone ?? 0);
    }
    assertEquals([pattern, steps, counts.join(" ")], [pattern, steps, expected]);
  }
});
