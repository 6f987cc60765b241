// A program that cancels a run, and has a `JobAdmin` of its own without `cancel`.
import assert from "node:assert/strict";
import { type JobAdmin, jobAdmin, type JobControls, JobError, runOnce } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";

const democracy = new FakeDemocracy({ logger: { debug() {}, info() {}, warn() {}, error() {} } });
const migration = runOnce(
  democracy,
  "migration",
  ({ signal }) => new Promise((end) => signal.addEventListener("abort", end)),
);
const rejected = assert.rejects(migration, JobError);
await democracy.advance(1000);

const { cancel, ...rest }: JobControls = jobAdmin(democracy);
const admin: JobAdmin = rest;
const [seen] = await admin.history("migration");
assert.deepEqual(await cancel("migration", { startedAt: seen!.startedAt }), seen);
await rejected;
await democracy.close();
console.log("done");
