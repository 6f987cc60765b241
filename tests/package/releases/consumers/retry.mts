// A program that cancels and retries a firing of a given date, and has `JobControls` of its own without `retry`.
import assert from "node:assert/strict";
import { type GivenUpFiring, jobAdmin, type JobControls, type JobOperations, schedule } from "@polis/democracy/jobs";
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

const { retry, ...rest }: JobOperations = jobAdmin(democracy);
const controls: JobControls = rest;
const { waiting } = (await controls.list())[0]!;
assert.equal(waiting?.at, at.getTime());
await controls.cancel("interest", waiting);
const { last, isCancelling, givenUp } = (await controls.list())[0]!;
assert(last?.isCancelled && !isCancelling);
assert.deepEqual(givenUp?.map(({ isRetried }) => isRetried), [false]);

const firing: GivenUpFiring = await retry("interest", { at });
assert.deepEqual([firing.at, firing.isTriggered], [at.getTime(), false]);
await democracy.advance(5000);
assert.deepEqual(paid, [at]);
await democracy.close();
console.log("done");
