// A program that cancels and retries a firing of a given date.
import assert from "node:assert/strict";
import { type GivenUpFiring, jobAdmin, schedule } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";

const at = new Date("2028-02-29T03:00:00Z");
const logger = { debug() {}, info() {}, warn() {}, error() {} };
const democracy = new FakeDemocracy({ now: at.getTime() - 1000, logger });
const paid: Date[] = [];
schedule(democracy, "interest", "0 3 * * *", (run) => {
  if (run.attempt === 1) throw new Error("The bank is closed");
  paid.push(run.at);
}, { retries: 1, backoff: 60_000, catchUp: "all" });
await democracy.advance(5000);

const admin = jobAdmin(democracy);
const { waiting } = (await admin.list())[0]!;
assert.equal(waiting?.at, at.getTime());
await admin.cancel("interest", waiting);
const { last, isCancelling, givenUp } = (await admin.list())[0]!;
assert(last?.isCancelled && !isCancelling);
assert.deepEqual(givenUp?.map(({ isRetried }) => isRetried), [false]);

const firing: GivenUpFiring = await admin.retry("interest", { at });
assert.deepEqual([firing.at, firing.isTriggered], [at.getTime(), false]);
await democracy.advance(5000);
assert.deepEqual(paid, [at]);
await democracy.close();
console.log("done");
