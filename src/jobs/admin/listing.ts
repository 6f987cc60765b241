/**
 * The status of one job, and of all the jobs in a store.
 *
 * @module
 */

import type { Witness } from "../../contracts/witness.ts";
import { type Caller, StoreClient } from "../records/client.ts";
import {
  CommandStore,
  type Control,
  type LoggedCommand,
  pendingRetries,
  pendingTrigger,
  runIdOf,
} from "../records/commands.ts";
import type { Timetable } from "../rules/calendar.ts";
import { Firings } from "../rules/firings.ts";
import { readNames } from "../records/names.ts";
import { lastRunOf, offeredIn, roomForRetries, runOf, waitingIn } from "../records/firing.ts";
import { isFinished, isRunning, jobKey, type JobRecord, MISSED_AFTER, parseJob } from "../records/record.ts";
import { excusedUntil, latestEnding } from "../rules/latest_ending.ts";
import { pastPauses } from "../rules/pauses.ts";
import { Starts } from "../rules/starts.ts";
import { countUndone } from "../rules/undone.ts";
import type { JobStatus } from "../status.ts";

/** How many records are read concurrently. */
const LISTING_READS = 8;

/** Returns a job's status without the fields of a schedule. `room` is how many given-up firings can be retried. */
export function statusFrom(name: string, record: JobRecord | undefined, control: Control, room: number = 0): JobStatus {
  const failures = record?.failures ?? 0;
  const last = lastRunOf(record);
  const [waiting] = waitingIn(record);
  const retried = pendingRetries(control, record).map(({ id }) => id);
  const givenUp = offeredIn(record, room, retried).map(({ id, at, isTriggered }) => ({
    at,
    isTriggered,
    isRetried: retried.includes(id),
  }));
  return {
    name,
    pattern: null,
    timezone: null,
    next: null,
    overdueSince: null,
    failures,
    last,
    isPaused: control.isPaused === true && !isFinished(record),
    isTriggered: pendingTrigger(control, record) !== undefined,
    ...isRunning(record) && (last!.isCancelled || runIdOf(last!) === control.cancelled) && { isCancelling: true },
    ...waiting && { waiting: runOf(waiting) },
    ...givenUp.length > 0 && { givenUp },
  };
}

/** What a status needs of a schedule, as a member has declared it or as its record has it. */
interface ListedSchedule {
  readonly starts: Starts;
  readonly catchUp: Timetable["catchUp"] | undefined;
  /** The firings after this time, in ms since the Unix epoch, have neither begun nor been skipped. */
  readonly since: number;
  /** How many given-up firings can be retried in the job's store. */
  readonly room: number;
}

/** Returns a schedule's status at `now`. */
export function scheduleStatus(
  name: string,
  record: JobRecord | undefined,
  control: Control,
  { starts, catchUp, since, room }: ListedSchedule,
  now: number,
): JobStatus {
  const { firings, firings: { pattern, timezone } } = starts;
  const needsEachFiring = catchUp === "all";
  const undone = countUndone(record, control, { firings, needsEachFiring }, now);
  const ending = latestEnding(record, control, firings);
  const status: JobStatus = {
    ...statusFrom(name, record, control, room),
    pattern,
    timezone,
    ...ending && { latestEnding: ending },
    ...undone > 0 && { undone },
    ...catchUp === "all" && { catchUp },
  };
  if (control.isPaused) return status;
  const excused = excusedUntil(record, control, needsEachFiring, now);
  const oldest = firings.after(pastPauses(firings, control, Math.max(since, excused)));
  const next = firings.after(Math.max(since, now));
  const overdueSince = now - starts.of(oldest) > MISSED_AFTER ? oldest : null;
  return { ...status, next: next === Infinity ? null : next, overdueSince };
}

/**
 * Reads all of a cluster's jobs without a member, sorted by name. Rejects with a JobError if a record is unreadable.
 */
export async function readJobs(witness: Witness, cluster: string, signal: AbortSignal): Promise<JobStatus[]> {
  const client = StoreClient.withoutMember(witness.jobs ?? witness);
  return (await listJobs(client, cluster, Date.now, { signal, skipsBackoff: true })).jobs;
}

/** The jobs of a store. */
export interface JobListing {
  readonly jobs: JobStatus[];
  /** Returns the latest commands to them, the oldest first. It reads the store only if the listing has not read them. */
  log(): Promise<readonly LoggedCommand[]>;
}

/** As `readJobs`, through a given client. `wall` returns the time in ms since the Unix epoch. */
export async function listJobs(
  store: StoreClient,
  cluster: string,
  wall: () => number,
  caller: Caller,
): Promise<JobListing> {
  const snapshot = store.snapshot();
  const client = snapshot ?? store;
  const beganAt = wall();
  const commands = new CommandStore(client, cluster);
  const names = await readNames(client, cluster, caller);
  if (names.length === 0) return { jobs: [], log: async () => (await commands.read(caller)).log ?? [] };
  const latest = await commands.read(caller);
  const room = roomForRetries(client.witness);
  const statusOf = async (name: string): Promise<JobStatus | undefined> => {
    // A record is judged at a time before it was read, so that a slow answer does not make its job overdue.
    const now = snapshot === undefined ? wall() : beganAt;
    const record = await readRecord(client, cluster, name, caller);
    if (record?.isRemoved) return undefined;
    const control = isFinished(record) ? {} : await commands.controlOf(name, latest, caller);
    if (!record?.plan) return statusFrom(name, record, control);
    const { pattern, timezone, since, jitter = 0, catchUp } = record.plan;
    const firings = Firings.of(record.plan);
    if (firings === undefined) return { ...statusFrom(name, record, control, room), pattern, timezone };
    const starts = new Starts(firings, name, jitter);
    return scheduleStatus(name, record, control, { starts, catchUp, since, room }, now);
  };
  const jobs: JobStatus[] = [];
  for (let from = 0; from < names.length; from += LISTING_READS) {
    const found = await Promise.all(names.slice(from, from + LISTING_READS).map(statusOf));
    jobs.push(...found.filter((job) => job !== undefined));
  }
  return { jobs, log: () => Promise.resolve(latest.log ?? []) };
}

/** Reads one job's record, if it has one. */
export async function readRecord(
  client: StoreClient,
  cluster: string,
  name: string,
  caller: Caller,
): Promise<JobRecord | undefined> {
  const key = jobKey(cluster, name);
  const text = await client.get(key, caller);
  return text === undefined ? undefined : parseJob(text, key);
}
