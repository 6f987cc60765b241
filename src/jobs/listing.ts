/**
 * The status of scheduled jobs, and of all the jobs in a store.
 *
 * @module
 */

import type { Witness } from "../host/witness.ts";
import { NO_MEMBER, StoreCalls } from "./records/calls.ts";
import { CommandStore, type Control } from "./records/commands.ts";
import { Firings } from "./rules/firings.ts";
import { readNames } from "./records/names.ts";
import { jobKey, type JobRecord, MISSED_AFTER, parseJob } from "./records/record.ts";
import { pastPauses } from "./rules/pauses.ts";
import { Starts } from "./rules/starts.ts";
import { type JobStatus, statusFrom } from "./status.ts";

/** The records that are read at once. */
const LISTING_READS = 8;

/** Returns the status at `now` of a schedule whose firings after `since` have not begun. `begun` is its last trigger. */
export function scheduleStatus(
  recorded: JobStatus,
  starts: Starts,
  control: Control,
  { since, now, begun }: { readonly since: number; readonly now: number; readonly begun: number | undefined },
): JobStatus {
  const { firings, firings: { pattern, timezone } } = starts;
  const { isPaused, trigger } = control;
  const status = { ...recorded, pattern, timezone, isTriggered: trigger !== undefined && trigger !== begun };
  if (isPaused) return { ...status, isPaused };
  const [oldest, next] = [firings.after(pastPauses(firings, control, since)), firings.after(Math.max(since, now))];
  const overdueSince = now - starts.of(oldest) > MISSED_AFTER ? oldest : null;
  return { ...status, next: next === Infinity ? null : next, overdueSince };
}

/** Reads all of a cluster's jobs without a member, sorted by name. Rejects with a JobError if a record is unreadable. */
export function readJobs(witness: Witness, cluster: string, signal: AbortSignal): Promise<JobStatus[]> {
  return listJobs(new StoreCalls(NO_MEMBER, witness.jobs ?? witness), cluster, Date.now, signal);
}

/** As `readJobs`. `wall` reads the clock. */
export async function listJobs(
  calls: StoreCalls,
  cluster: string,
  wall: () => number,
  signal: AbortSignal,
): Promise<JobStatus[]> {
  const names = await readNames(calls, cluster, signal);
  if (names.length === 0) return [];
  const commands = new CommandStore(calls, cluster);
  const latest = await commands.read(signal);
  const statusOf = async (name: string): Promise<JobStatus | undefined> => {
    const now = wall();
    const record = await readRecord(calls, cluster, name, signal);
    if (record?.isRemoved) return undefined;
    const status = statusFrom(name, record);
    if (!record?.plan) return status;
    const { pattern, timezone, since, jitter = 0 } = record.plan;
    const [firings, control] = [Firings.of(record.plan), await commands.controlOf(name, latest, signal)];
    if (firings === undefined) return { ...status, pattern, timezone, isPaused: control.isPaused === true };
    return scheduleStatus(status, new Starts(firings, name, jitter), control, { since, now, begun: record.trigger });
  };
  const jobs: JobStatus[] = [];
  for (let from = 0; from < names.length; from += LISTING_READS) {
    const found = await Promise.all(names.slice(from, from + LISTING_READS).map(statusOf));
    jobs.push(...found.filter((job) => job !== undefined));
  }
  return jobs;
}

/** Reads one job's record, if it has one. */
export async function readRecord(
  calls: StoreCalls,
  cluster: string,
  name: string,
  signal: AbortSignal,
): Promise<JobRecord | undefined> {
  const key = jobKey(cluster, name);
  const text = await calls.get(key, signal);
  return text === undefined ? undefined : parseJob(text, key);
}
