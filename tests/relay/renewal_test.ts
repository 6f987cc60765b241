/** What the witness's thread makes of a job's record while the runner is blocked. */

import { assertEquals } from "@std/assert";
import { withCancel } from "../../src/jobs/records/cancel.ts";
import { formatJob, parseJob } from "../../src/jobs/records/record.ts";
import { RecordStore } from "../../src/jobs/records/store.ts";
import { renewed } from "../../src/relay/thread/renewal.ts";

const WALL = 1.8e12;
const FIRST = { duration: Number.MAX_SAFE_INTEGER, renewals: 0, leaderWaits: 15_000 };
const LAST = {
  at: 5,
  startedAt: 6,
  duration: null,
  runner: "a",
  attempt: 1,
  token: 7,
  outcome: "running",
  error: null,
};
const CLAIM = { plan: { pattern: "* * * * *", timezone: "UTC", since: 5 }, last: LAST, failures: 0, used: 1 };
const host = { settings: { cluster: "billing" }, hasRecordLeases: true, isWitness: () => true };
const renewal = new RecordStore(host, {}, {}, "report").renewalOf(CLAIM, FIRST);

Deno.test("a record gets a lease and its format, and keeps the lease and the cancel that it has", () => {
  const own = { duration: 20_000, renewals: 3 };
  for (const record of [CLAIM, { ...CLAIM, lease: own }, withCancel({ ...CLAIM, lease: own }, LAST)]) {
    const expected = formatJob({ ...record, lease: { ...record.lease ?? FIRST, renewals: WALL } });
    const text = renewed(formatJob(record), renewal, WALL);
    assertEquals([JSON.parse(text), formatJob(parseJob(text, "key"))], [JSON.parse(expected), expected]);
  }
});

Deno.test("an outcome, another run, and a missing or damaged record are left alone", () => {
  const others = [{ outcome: "succeeded" }, { runner: "b" }, { attempt: 2 }, { startedAt: 9 }]
    .map((change) => formatJob({ ...CLAIM, last: { ...LAST, ...change } }));
  for (const text of [...others, undefined, "{", "null"]) assertEquals(renewed(text, renewal, WALL), undefined);
});
