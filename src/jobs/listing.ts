/**
 * The status of scheduled jobs, and of all the jobs in a store.
 *
 * @module
 */

import type { Witness } from "../host/witness.ts";
import { Firings } from "./firings.ts";
import { jobKey, type JobRecord, MISSED_AFTER, parseJob, parseNames } from "./record.ts";
import { type JobStatus, statusFrom } from "./status.ts";

/** Returns the status at `now` of a schedule whose firings after `since` have not begun. */
export function scheduleStatus(
  name: string,
  record: JobRecord | undefined,
  firings: Firings,
  { since, now }: { readonly since: number; readonly now: number },
): JobStatus {
  const [oldest, next] = [firings.after(since), firings.after(Math.max(since, now))];
  return {
    ...statusFrom(name, record),
    ...{ pattern: firings.pattern, timezone: firings.timezone, next: next === Infinity ? null : next },
    overdueSince: now - oldest > MISSED_AFTER ? oldest : null,
  };
}

/** Reads all of a cluster's jobs without a member, sorted by name. Rejects with a JobError if a record is unreadable. */
export async function readJobs(witness: Witness, cluster: string, signal: AbortSignal): Promise<JobStatus[]> {
  const store = witness.jobs ?? witness;
  const list = await store.read(jobKey(cluster), signal) ?? undefined;
  const jobs: JobStatus[] = [];
  for (const name of list === undefined ? [] : parseNames(list, jobKey(cluster)).toSorted()) {
    const text = await store.read(jobKey(cluster, name), signal) ?? undefined;
    const record = text === undefined ? undefined : parseJob(text, jobKey(cluster, name));
    const firings = record?.plan && Firings.of(record.plan);
    jobs.push(
      firings
        ? scheduleStatus(name, record, firings, { since: record.plan!.since, now: Date.now() })
        : statusFrom(name, record),
    );
  }
  return jobs;
}
