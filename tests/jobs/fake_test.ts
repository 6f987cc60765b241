import { assertEquals, assertRejects } from "@std/assert";
import { ClosedError } from "../../mod.ts";
import { JobError, runOnce, schedule } from "../../src/jobs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";

const DAY = 86_400_000;

Deno.test("a fake runs a job once, and makes three attempts, in no time", async () => {
  await using fake = new FakeDemocracy({ logger: { debug() {}, info() {}, warn() {}, error() {} } });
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
