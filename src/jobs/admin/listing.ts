/**
 * Reads the status of all the jobs in a store.
 *
 * @module
 */

import type { Witness } from "../../contracts/witness.ts";
import { type Caller, StoreClient } from "../records/client.ts";
import { CommandStore, type LoggedCommand } from "../records/commands.ts";
import { roomForRetries } from "../records/firing.ts";
import { readNames } from "../records/names.ts";
import { isFinished, jobKey, type JobRecord, parseJob } from "../records/record.ts";
import { Firings } from "../rules/firings.ts";
import { scheduleStatus, statusFrom } from "../rules/job_status.ts";
import { Starts } from "../rules/starts.ts";
import type { JobStatus } from "../status.ts";

/** How many records are read concurrently. */
const LISTING_READS = 8;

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

/**
 * As `readJobs`, through a given client. `wall` returns the time in ms since the Unix epoch, and `isDeclared` tells
 * whether a member is known to declare a job.
 */
export async function listJobs(
  store: StoreClient,
  cluster: string,
  wall: () => number,
  caller: Caller,
  isDeclared: (name: string) => boolean = () => false,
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
    return scheduleStatus(name, record, control, { starts, catchUp, since, room, isDeclared: isDeclared(name) }, now);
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
