// A program that looks for the nights that stay undone, and retries them.
import assert from "node:assert/strict";
import { jobAdmin, type JobStatus, schedule } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";

const logger = { debug() {}, info() {}, warn() {}, error() {} };
const democracy = new FakeDemocracy({ now: new Date("2028-02-29T02:59:59Z"), logger });
schedule(democracy, "interest", "0 3 * * *", ({ attempt }) => {
  if (attempt === 1) throw new Error("The bank is closed");
}, { catchUp: "all" });
await democracy.advance(5000);

const admin = jobAdmin(democracy);
const { undone, catchUp }: JobStatus = (await admin.list())[0]!;
assert.deepEqual([undone, catchUp], [1, "all"]);
await admin.retry("interest");
await democracy.advance(5000);
assert.equal((await admin.list())[0]!.undone, undefined);
await democracy.close();
console.log("done");
