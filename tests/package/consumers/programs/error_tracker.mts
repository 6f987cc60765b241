// A program that sends failed work to its error tracker, and its log to a logger of NestJS.
import assert from "node:assert/strict";
import type { FailedWork } from "@polis/democracy";
import { schedule } from "@polis/democracy/jobs";
import { nestLogger, type NestLoggerService } from "@polis/democracy/nestjs";
import { FakeDemocracy } from "@polis/democracy/testing";

const reports: [unknown, Record<string, unknown>][] = [];
const warnings: string[] = [];
const service: NestLoggerService = { log() {}, warn: (message) => warnings.push(message), error() {}, debug() {} };
const fake = new FakeDemocracy({
  logger: nestLogger(service),
  onWorkError: (error: unknown, work: FailedWork) => reports.push([error, work]),
});
const error = new Error("The mail server is down");
const fail = (): never => {
  throw error;
};
schedule(fake, "report", "0 3 * * *", fail);
await fake.advance(4 * 3_600_000);
void fake.election("feed").whileLeading(fail);
await fake.elect({ election: "feed" });
await fake.close();
assert.deepEqual(reports, [
  [error, { job: "report", at: new Date("2100-01-01T03:00Z"), attempt: 1 }],
  [error, { election: "feed" }],
]);
assert.equal(warnings.filter((text) => text.includes(error.message)).length, 2);
console.log("done");
