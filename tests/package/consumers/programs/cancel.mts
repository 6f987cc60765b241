// A program that cancels a run.
import assert from "node:assert/strict";
import { type JobAdmin, jobAdmin, JobError, runOnce } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";

const democracy = new FakeDemocracy({ logger: { debug() {}, info() {}, warn() {}, error() {} } });
const migration = runOnce(
  democracy,
  "migration",
  ({ signal }) => new Promise((end) => signal.addEventListener("abort", end)),
);
const rejected = assert.rejects(migration, JobError);
await democracy.advance(1000);

const admin: JobAdmin = jobAdmin(democracy);
const [seen] = await admin.history("migration");
assert.deepEqual(await admin.cancel("migration", { startedAt: seen!.startedAt }), seen);
await rejected;
await democracy.close();
console.log("done");
