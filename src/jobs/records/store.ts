/**
 * One job's record in a store. A member remembers what it has seen there, and repairs what the store has lost.
 *
 * A claim is the write that begins a run. If its answer is lost or comes too late, no work begins, but the claim may be
 * stored all the same. The member remembers such claims as unused, and a read that finds one puts the earlier record
 * back.
 *
 * @module
 */

import { describe, JobError } from "../../base/errors.ts";
import type { Priority } from "../../contracts/store_calls.ts";
import { Recent } from "../../base/recent.ts";
import type { JobHost } from "../job_host.ts";
import type { LastWrite } from "../../ipc/exit.ts";
import type { LeaseRenewal } from "../../ipc/run_hold.ts";
import { keepingCancel, withCancel } from "./cancel.ts";
import type { Caller, StoreClient } from "./client.ts";
import { lastFiring, retriableIn } from "./firing.ts";
import type { StoreHealth } from "./health.ts";
import { addName } from "./names.ts";
import {
  formatFieldOf,
  formatJob,
  isRunning,
  isSameRun,
  jobKey,
  type JobRecord,
  MISSED_AFTER,
  NO_RUN,
  parseJob,
  RUN_IDENTITY,
  type StoredLease,
} from "./record.ts";

/** How many unused claims are remembered. An older one is assumed never to turn up in the store. */
const UNUSED_CLAIMS = 16;

/** A stored text, and what it says. Both are undefined if there is none. Times are in monotonic ms. */
export interface Version {
  readonly text: string | undefined;
  readonly record: JobRecord | undefined;
  /** When this member first saw this text. */
  readonly seenAt: number;
  /** When this member sent the last read that returned this text. */
  readAt: number;
  /** Whether this member has learned the text from a message of the job's leader. */
  isHeard?: boolean;
}

/** Reads and writes one job's record. Each method rejects once its signal aborts, or with a JobError. */
export class RecordStore {
  /** The last version that this member has seen, if any. */
  known: Version | undefined;
  #needsRead = true;
  readonly #host: JobHost;
  readonly #client: StoreClient;
  readonly #health: StoreHealth;
  readonly #name: string;
  readonly #key: string;
  /** The texts of the unused claims, each with the record to put back if a read finds that claim. */
  readonly #unused = new Recent<JobRecord>(UNUSED_CLAIMS);
  /** The latest record that this member has seen, and the latest one without a run in progress. */
  #latest: JobRecord | undefined;
  #settled: JobRecord | undefined;
  /** The text of the last write, while its outcome is unknown. */
  #unanswered: string | undefined;

  constructor(host: JobHost, client: StoreClient, health: StoreHealth, name: string) {
    this.#host = host;
    this.#client = client;
    this.#health = health;
    this.#name = name;
    this.#key = jobKey(host.settings.cluster, name);
  }

  /** Whether `known` may be outdated or need a repair, so that nothing is to be decided before the next read. */
  get needsRead(): boolean {
    return this.#needsRead;
  }

  /** Marks `known` as possibly outdated, so that the job reads the record before it decides anything. */
  invalidate(): void {
    this.#needsRead = true;
  }

  /** Reads until the store answers, and repairs the record if need be. */
  read(signal: AbortSignal): Promise<Version> {
    this.#needsRead = true;
    return this.#client.persist(signal, async () => {
      const sentAt = this.#host.clock.now();
      let version = this.#note(await this.#client.get(this.#key, { signal, health: this.#health }));
      version.readAt = Math.max(version.readAt, sentAt);
      for (let repair; (repair = this.#repairOf(version)) !== undefined;) {
        const isLoss = this.#unused.peek(version.text!) === undefined;
        const base = version;
        const next = formatJob(repair);
        version = await this.#put(base, next, { signal, health: this.#health });
        if (isLoss && version.text === next) this.#warnOfLoss(base);
      }
      this.#needsRead = false;
      return version;
    });
  }

  /**
   * Tries to replace `base` with `record`, and returns whether it has. It tries only once, because the caller must
   * decide anew what to write after time has passed.
   */
  async propose(base: Version, record: JobRecord, signal: AbortSignal): Promise<boolean> {
    const next = formatJob(record);
    this.#unused.delete(next);
    try {
      const version = await this.#put(base, next, { signal, health: this.#health });
      this.#needsRead = this.#repairOf(version) !== undefined;
      if (version.text === next) return true;
    } catch (error) {
      if (isRunning(record)) this.withdraw(base, record);
      this.#needsRead = true;
      if (signal.aborted || error instanceof JobError) throw error;
    }
    return false;
  }

  /**
   * Accepts a record that the job's leader, whose token is `token`, has sent in a message, if it is later than the
   * known one. Returns whether it was accepted.
   */
  hear(text: string, token: number): boolean {
    if (this.#needsRead) return false;
    const known = this.known!.record;
    const heard = parseJob(text, this.#key);
    const before = known?.last;
    const run = heard.last;
    const latest = this.#host.clock.wall() + MISSED_AFTER;
    // If the store later loses the record, this member may write this text back. A text with a time in the future, a
    // huge token or a lease could then stop the job. So a message with such a text is ignored, and only a read of the
    // store can supply it.
    const isPlausible = heard.plan !== null && heard.plan.since <= latest && heard.removedAt === known?.removedAt &&
      (run?.token ?? 0) <= Math.max(token, latest, (before?.token ?? 0) + 1) && heard.floor === undefined &&
      heard.lease === undefined;
    if (!isPlausible) return false;
    // A further attempt or a triggered run can have the same token and plan as the run before it, so `isBehind` may not
    // see that it is later. Its start time shows that.
    const isNext = before && run && run.token === before.token && run.startedAt > before.startedAt;
    if (!isNext && !isBehind(known, heard)) return false;
    this.#note(text).isHeard = true;
    return true;
  }

  /** Takes back a claim under which no work has begun. A read that finds it restores `base`. */
  withdraw(base: Version, claim: JobRecord): void {
    this.#unused.set(formatJob(claim), base.record ?? NO_RUN);
    this.#latest = base.record;
    this.#needsRead = true;
  }

  /**
   * Tries once to write a later state of this member's run. Returns false if another member has taken the job over, and
   * rejects if the outcome is unknown. The write renews the run's lease or records its outcome, and another member
   * repeats the work if it comes late. So it is sent even while the client backs off from a failing store. The load
   * stays bounded, because only runs in progress make such writes.
   */
  async amend(record: JobRecord, signal: AbortSignal, priority?: Priority): Promise<boolean> {
    let next = formatJob(record);
    for (let base = this.known!; base.text !== next;) {
      const isOwn = showsRunOf(base.record, record);
      if (!isOwn && !isBehind(base.record, record)) return false;
      const kept = isOwn ? keepingCancel(base.record!, record) : record;
      if (kept !== record) next = formatJob(record = kept);
      const replaced = base;
      base = await this.#put(base, next, { signal, priority, health: this.#health, skipsBackoff: true });
      if (!isOwn && base.text === next) this.#warnOfLoss(replaced);
    }
    return true;
  }

  /**
   * Returns the swaps by which another thread can store `record` while the process exits: one for each text of this run
   * that the store may hold. Returns undefined if there is no such text.
   */
  lastWrite(record: JobRecord): LastWrite | undefined {
    const own = [this.known?.text, this.#unanswered].filter((text): text is string =>
      text !== undefined && showsRunOf(parseJob(text, this.#key), record)
    );
    // An operator may have marked a cancel in the record, which this member has not read yet.
    const marked = own.map((text) => formatJob(withCancel(parseJob(text, this.#key), record.last!)));
    const swaps = [...new Set([...own, ...marked])]
      .map((expected) => ({ expected, next: formatJob(keepingCancel(parseJob(expected, this.#key), record)) }));
    return swaps.length === 0 ? undefined : { key: this.#key, swaps };
  }

  /**
   * Returns how the witness's thread can keep up a lease for the run in `record`, which it adds as `lease` if there is
   * none. Returns undefined if that thread does not serve this store, or the record may have no lease.
   */
  renewalOf(record: JobRecord, lease: StoredLease): LeaseRenewal | undefined {
    if (!this.#host.hasRecordLeases || !this.#host.isWitness(this.#client.witness)) return undefined;
    const run = Object.fromEntries([...RUN_IDENTITY, "outcome" as const].map((field) => [field, record.last![field]]));
    return { key: this.#key, run, firstLease: { ...formatFieldOf({ ...record, lease }), lease } };
  }

  async #put(base: Version, next: string, caller: Caller): Promise<Version> {
    // A new job must be added to the list of names before its record is written. If that fails, the failure counts
    // against the job's own key. The job reads that key before each new try, so one backoff limits the calls for both
    // keys.
    const list = (): Promise<void> =>
      addName(this.#client, this.#host.settings.cluster, this.#name, { skipsBackoff: true, ...caller });
    if (base.text === undefined || base.record!.isRemoved) {
      await list().catch((error) => {
        this.#client.noteUnwritten(this.#key, caller, error);
        throw error;
      });
    }
    this.#unanswered = next;
    const version = this.#note(await this.#client.put(this.#key, base.text, next, caller));
    this.#unanswered = undefined;
    // List the name again, because a removal that was still in progress may have dropped it after the first call.
    if (base.record?.isRemoved) list().catch(() => {});
    return version;
  }

  #note(text: string | undefined): Version {
    if (this.known !== undefined && this.known.text === text) return this.known;
    this.#health.noteChange();
    const record = text === undefined ? undefined : parseJob(text, this.#key);
    const now = this.#host.clock.now();
    const version = this.known = { text, record, seenAt: now, readAt: now };
    if (record !== undefined && this.#repairOf(version) === undefined) {
      this.#latest = record;
      if (!isRunning(record)) this.#settled = record;
    }
    return version;
  }

  /** Returns what should be stored instead of this version, if anything. */
  #repairOf({ text, record }: Version): JobRecord | undefined {
    const replaced = text === undefined ? undefined : this.#unused.peek(text);
    if (replaced !== undefined) return replaced;
    // A stored text is compared with the last record without a run in progress. A remembered claim may have been
    // withdrawn since, so its absence does not show that the store has gone back.
    const remembered = text === undefined ? this.#latest : this.#settled;
    if (remembered === undefined || !isBehind(record, remembered)) return undefined;
    // A record with a time in the future stops its job. An operator cures that by deleting it, so it is not restored.
    if ((remembered.plan?.since ?? 0) - this.#host.clock.wall() > MISSED_AFTER) return undefined;
    return { ...remembered, isRestored: remembered.last?.runner === this.#host.settings.id ? undefined : true };
  }

  #warnOfLoss({ text }: Version): void {
    const loss = text === undefined ? "has lost the record" : "has gone back to an older record";
    this.#host.log(
      "warn",
      "record-lost",
      `The store ${loss} of the job ${describe(this.#name)}, as after a flush, a dropped table or a restored backup. ` +
        "This member has written back what it remembers",
      { job: this.#name },
    );
  }
}

function showsRunOf(stored: JobRecord | undefined, record: JobRecord): boolean {
  return isRunning(stored) && isSameRun(stored!.last, record.last);
}

/**
 * Whether `stored` is older than `later`, because it lacks a run or the end of a run that `later` has. The comparison
 * relies on the fact that a job's tokens and its plan's time never fall.
 */
function isBehind(stored: JobRecord | undefined, later: JobRecord): boolean {
  if (stored === undefined) return true;
  if ((stored.removedAt ?? 0) > (later.removedAt ?? 0)) return false;
  if (later.last === null || (stored.plan === null) !== (later.plan === null)) return false;
  if (stored.last === null) return true;
  if (stored.last.token !== later.last.token) return stored.last.token < later.last.token;
  const { run, isTriggered } = lastFiring(later)!;
  if (isSameRun(stored.last, run)) {
    const lacksCancel = run.isCancelled === true && !stored.last.isCancelled && stored.last.duration === run.duration;
    return !isRunning(later) && (isRunning(stored) || lacksCancel);
  }
  const lacksRetry = stored.last.startedAt <= run.startedAt && retriableIn(stored)
    .some((firing) => firing.at === run.at && firing.isTriggered === isTriggered && firing.attempt < run.attempt);
  const since = stored.plan?.since ?? 0;
  const laterSince = later.plan?.since ?? 0;
  return since < laterSince || (since === laterSince && lacksRetry);
}
