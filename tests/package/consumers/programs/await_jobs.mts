// A test of a job that does real I/O.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { schedule } from "@polis/democracy/jobs";
import { type AdvanceOptions, FakeDemocracy, memoryNetwork } from "@polis/democracy/testing";

const options: AdvanceOptions = { awaitJobs: true };
const fake = new FakeDemocracy();
const hours: number[] = [];
schedule(fake, "report", "30 * * * *", ({ at }) => sleep(20).then(() => hours.push(at.getUTCHours())));
await fake.advance(3 * 3_600_000, options);
assert.deepEqual(hours, [0, 1, 2]);
await fake.close();
await memoryNetwork().advance(1, options);
console.log("done");
