// A program that limits, retries and controls its jobs.
import assert from "node:assert/strict";
import type { Witness } from "@polis/democracy";
import { type JobAdmin, jobAdmin, type JobAdminOptions, JobError, runOnce, schedule } from "@polis/democracy/jobs";
import { FakeDemocracy } from "@polis/democracy/testing";

const texts = new Map<string, string>();
const store: Witness = {
  read: (key) => Promise.resolve(texts.get(key)),
  swap: (key, expected, next) => Promise.resolve(texts.get(key) === expected && Boolean(texts.set(key, next))),
};
const democracy = new FakeDemocracy({ logger: { debug() {}, info() {}, warn() {}, error() {} } });
const hang = ({ signal }: { signal: AbortSignal }): Promise<unknown> =>
  new Promise((end) => signal.addEventListener("abort", end));
const options = { store, timeLimit: 1000, retries: 1, backoff: 1000 };
const report = schedule(democracy, "report", "@every 90m", hang, { ...options, jitter: 1000, poll: 5000 });
await runOnce(democracy, "migration", () => {}, options);

const admin: JobAdmin = jobAdmin(democracy);
await admin.pause("report");
await admin.trigger("report");
await democracy.advance(10_000);
const outside: JobAdminOptions = { cluster: "democracy", store };
const runs = await jobAdmin(outside).history("report");
assert.deepEqual(runs.map(({ attempt, outcome }) => `${attempt} ${outcome}`), ["2 failed", "1 failed"]);
assert.deepEqual((await admin.list()).map(({ isPaused, isTriggered }) => isPaused && !isTriggered), [false, true]);
assert(runs.every(({ isTriggered, lostAt }) => isTriggered && lostAt === undefined));
assert((await admin.list()).every(({ latestEnding }) => latestEnding === undefined));
await admin.resume("report");
assert(report.next() !== null);
await admin.remove("migration", { force: true });
await assert.rejects(admin.history("migration"), JobError);
await assert.rejects(admin.trigger("migration"), (error) => error instanceof JobError && !error.mayBeStored);
await democracy.close();
console.log("done");
