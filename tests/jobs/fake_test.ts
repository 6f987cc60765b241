import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { setImmediate } from "node:timers/promises";
import { ClosedError } from "../../mod.ts";
import { jobAdmin, JobError, jobsOf, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy, memoryNetwork } from "../../src/testing/mod.ts";
import { mapStore } from "../../support/harness/map_store.ts";
import { quiet } from "../../support/harness/members.ts";
import { refusal, SECOND, watched } from "./scene.ts";

const DAY = 86_400_000;

Deno.test("a fake runs a job once, and makes three attempts, in no time", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  const attempts = [];
  for (let call = 0; call < 2; call++) await runOnce(fake, "good", ({ attempt }) => attempts.push(attempt));
  const bad = ({ attempt }) => Promise.reject(new Error(String(attempts.push(attempt))));
  const { cause } = await assertRejects(() => runOnce(fake, "bad", bad), JobError);
  assertEquals([attempts, cause.message], [[1, 1, 2, 3], "4"]);
});

Deno.test("a fake runs a schedule as its time advances, unless a peer leads the job", async () => {
  await using fake = new FakeDemocracy();
  const days = [];
  schedule(fake, "report", "0 3 * * *", ({ at }) => days.push(at.toISOString().slice(8, 13)), {
    timezone: "Asia/Tokyo",
  });
  await fake.advance(2 * DAY);
  assertEquals(days, ["01T18", "02T18"]);
  await fake.addPeer("beta");
  await fake.elect({ id: "beta", election: "job:report" });
  await fake.advance(DAY);
  assertEquals(days.length, 2);
  await fake.removePeer("beta");
  await fake.advance(0);
  assertEquals(days.at(-1), "03T18");
});

Deno.test("a fake that loses a job's lead aborts the run, and makes the next attempt", async () => {
  await using fake = new FakeDemocracy();
  const attempts = [];
  const done = runOnce(fake, "slow", ({ attempt, signal }) => {
    if (attempts.push(attempt) === 1) return new Promise((end) => signal.addEventListener("abort", end));
  });
  await fake.advance(0);
  await fake.lose({ election: "job:slow" });
  await done;
  assertEquals(attempts, [1, 2]);
});

Deno.test("after a close, runOnce names its job and a schedule does nothing", async () => {
  const fake = new FakeDemocracy();
  await fake.close();
  await assertRejects(() => runOnce(fake, "late", () => {}), ClosedError, '"late"');
  assertEquals(schedule(fake, "report", "* * * * *", () => {}).next(), null);
});

Deno.test("a fake advances by a year in one call", async () => {
  await using fake = new FakeDemocracy({ now: new Date("2024-01-01") });
  const firings = [];
  schedule(fake, "invoices", "0 3 29 2,7,12 *", ({ at }) => firings.push(at.toISOString().slice(0, 13)), {
    timezone: "Europe/Berlin",
  });
  await fake.advance(366 * DAY);
  assertEquals(firings, ["2024-02-29T02", "2024-07-29T01", "2024-12-29T02"]);
});

Deno.test("a fake's jobs start at the time that it is given", async () => {
  const last = Date.UTC(9000, 11, 31);
  for (const [now, start] of [[undefined, Date.UTC(2100, 0)], [0, 0], [DAY + 0.5, DAY], [new Date(last), last]]) {
    await using fake = new FakeDemocracy({ now });
    const firings = [];
    schedule(fake, "report", "0 12 * * *", ({ at }) => firings.push(at - start));
    await fake.advance(2 * DAY);
    assertEquals(firings, [0.5 * DAY, 1.5 * DAY]);
  }
});

Deno.test("a start or a span that is no time is refused", async () => {
  for (const now of ["2027-01-01", null, {}, 1n]) assertThrows(() => new FakeDemocracy({ now }), TypeError, '"now"');
  for (const now of [new Date(NaN), NaN, -1, Infinity, Date.UTC(9001, 0)]) {
    assertThrows(() => new FakeDemocracy({ now }), RangeError, '"now"');
  }
  for (const time of [new FakeDemocracy(), memoryNetwork()]) {
    await time.advance(3653 * DAY);
    for (const ms of ["1", new Date(), undefined]) await assertRejects(() => time.advance(ms), TypeError, '"ms"');
    for (const ms of [-1, NaN, 3653 * DAY + 1]) await assertRejects(() => time.advance(ms), RangeError, '"ms"');
  }
});

/** A fake whose job "a" has failed once, and was then paused from outside. */
async function pausedFake() {
  const fake = new FakeDemocracy({ cluster: "billing", logger: quiet });
  const store = mapStore();
  const outside = jobAdmin({ cluster: "billing", store });
  schedule(fake, "nightly", "0 3 * * *", () => {}, { store });
  await runOnce(fake, "a", refusal, { store, retries: 0 }).catch(() => {});
  await outside.pause("a");
  return { fake, outside, call: () => watched(runOnce(fake, "a", () => {}, { store })) };
}

Deno.test("a fake's call sees a pause from outside while the clock stands still", async () => {
  const { fake, call } = await pausedFake();
  await using _ = fake;
  const waiting = call();
  while (waiting.state === "pending" && !jobsOf(fake).some(({ isPaused }) => isPaused)) await setImmediate();
  assertEquals(waiting.state, "pending");
});

Deno.test("a fake's call sees a resume from outside in the middle of an advance", async () => {
  const { fake, outside, call } = await pausedFake();
  await using _ = fake;
  const waiting = call();
  schedule(fake, "operator", "10 0 0 * * *", () => outside.resume("a"));
  await fake.advance(9 * SECOND);
  assertEquals(waiting.state, "pending");
  await fake.advance(4 * SECOND);
  assertEquals(waiting.state, "resolved");
});

Deno.test("a cancel ends a call of runOnce without another attempt, and the next call starts afresh", async () => {
  await using fake = new FakeDemocracy({ logger: quiet });
  let runs = 0;
  const began = Promise.withResolvers();
  const work = ({ signal }) => {
    began.resolve();
    if (++runs === 1) return new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  };
  const rejected = assertRejects(() => runOnce(fake, "a", work), JobError, "cancelled");
  await began.promise;
  await jobAdmin(fake).cancel("a");
  await rejected;
  assertEquals([runs, jobsOf(fake)[0].last.isCancelled], [1, true]);
  await runOnce(fake, "a", work);
  assertEquals(runs, 2);
});

Deno.test("a retry runs the firing that was given up once more, with its own time", async () => {
  await using fake = new FakeDemocracy({ now: 0, logger: quiet });
  const times = [];
  schedule(fake, "a", "10 0 0 * * *", ({ at }) => times.push(+at) === 1 && refusal(), { retries: 0 });
  await fake.advance(60 * SECOND);
  assertEquals([times, await jobAdmin(fake).retry("a")], [[10_000], {
    at: 10_000,
    isTriggered: false,
    isRetried: true,
  }]);
  await fake.advance(60 * SECOND);
  assertEquals(times, [10_000, 10_000]);
  await assertRejects(() => jobAdmin(fake).retry("a"), JobError, "no firing");
});
