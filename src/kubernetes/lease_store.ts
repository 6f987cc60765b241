/**
 * A store for many keys in one Lease.
 *
 * Every write replaces the whole Lease, so writes to different keys conflict, and jobs tend to fire in the same second.
 * The store therefore serves its calls in batches, with one read and at most one write for each. Only members then
 * compete, however many jobs each runs, and every conflict means that another member's batch got through.
 *
 * @module
 */

import { onMoving } from "../base/change_advice.ts";
import { onAbort } from "../base/abort.ts";
import { Backoff } from "../base/backoff.ts";
import { type Clock, SYSTEM_CLOCK } from "../base/clock.ts";
import { WitnessError } from "../base/errors.ts";
import { shareCallOptions } from "../contracts/store_calls.ts";
import { sleep } from "../base/waits.ts";
import { LIMITS } from "../base/limits.ts";
import { type StoreTraits, withTraits } from "../contracts/store_traits.ts";
import type { Witness } from "../contracts/witness.ts";
import type { ApiClient } from "./api_client.ts";
import { hasStatus } from "./api_error.ts";
import type { JsonObject } from "./json.ts";
import { LeaseDraft } from "./lease_draft.ts";
import { STORE_LIMITS } from "./limits.ts";
import { AnnotatedLease, textIn } from "./annotated_lease.ts";

/** The limits of this store. All its records share the annotations of one Lease, which only one application uses. */
export const LEASE_TRAITS: StoreTraits = {
  maxJobs: LIMITS.jobs,
  maxRetriable: 4,
  writesConflict: true,
  isOfOneService: true,
};

/** A read, or a swap if it has `next`. */
interface Call {
  readonly key: string;
  readonly expected?: string;
  readonly next?: string;
  readonly signal: AbortSignal;
  /** How many writes that included this swap have met a conflict. */
  conflicts: number;
  /** Ends the call with the text that the key had when the call took effect. */
  readonly resolve: (found: string | undefined) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * The store for the records of jobs. It sends no request before its first call, and its first swap creates the Lease.
 */
export class LeaseStore implements Witness {
  readonly #lease: AnnotatedLease;
  readonly #clock: Clock;
  /** The calls that have not ended, oldest first. */
  readonly #calls = new Set<Call>();
  #isServing = false;

  // Put the traits on the prototype, where `read` and `swap` are. An application that spreads this store into a new
  // object then copies neither. That is intended, because the methods that it adds may use a different store.
  static {
    withTraits(this.prototype, {
      ...LEASE_TRAITS,
      isDenial: (error) => [error, Object(error).cause].some((each) => hasStatus(each, 401, 403)),
      snapshotOf: (store) => withTraits((store as LeaseStore).#lease.snapshot(textIn), LEASE_TRAITS),
    });
  }

  constructor(client: ApiClient, namespace: string, name: string, clock: Clock = SYSTEM_CLOCK) {
    this.#clock = clock;
    this.#lease = new AnnotatedLease(client, { name, namespace, setting: "DEMOCRACY_JOBS_LEASE=NAME" });
  }

  read(key: string, signal: AbortSignal): Promise<string | undefined> {
    return this.#call({ key, signal });
  }

  async swap(key: string, expected: string | undefined, next: string, signal: AbortSignal): Promise<boolean> {
    return await this.#call({ key, expected, next, signal }) === expected;
  }

  #call(request: Pick<Call, "key" | "expected" | "next" | "signal">): Promise<string | undefined> {
    const { signal } = request;
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      const ending = <Value>(settle: (value: Value) => void) => (value: Value): void => {
        this.#calls.delete(call);
        stopListening();
        settle(value);
      };
      const call: Call = { ...request, conflicts: 0, resolve: ending(resolve), reject: ending(reject) };
      const stopListening = onAbort(signal, () => call.reject(signal.reason));
      this.#calls.add(call);
      if (this.#isServing) return;
      this.#isServing = true;
      queueMicrotask(() => void this.#serve());
    });
  }

  async #serve(): Promise<void> {
    const backoff = new Backoff(STORE_LIMITS.retry, STORE_LIMITS.longestRetry, this.#clock);
    while (this.#calls.size > 0) {
      const batch = new Set<Call>();
      const unneeded = new AbortController();
      const cleanups: (() => void)[] = [];
      const abortIfUnneeded = (): void => {
        if (!batch.values().some((call) => this.#calls.has(call))) unneeded.abort();
      };
      const admit = (call: Call): void => {
        batch.add(call);
        cleanups.push(onAbort(call.signal, abortIfUnneeded));
      };
      this.#calls.forEach(admit);
      shareCallOptions(unneeded.signal, [...batch].map(({ signal }) => signal));
      try {
        const lease = await this.#lease.read(unneeded.signal);
        // Calls that arrived during the read must not be answered from it, because it may predate a write that they
        // have to see. A swap that expects the text just read can still join this batch: if the read is outdated, the
        // write conflicts.
        for (const call of this.#calls) {
          if (!batch.has(call) && call.next !== undefined && textIn(lease, call.key) === call.expected) admit(call);
        }
        if (await this.#attempt([...batch], lease, unneeded.signal)) backoff.reset();
        else await sleep(backoff.next(), unneeded.signal, this.#clock);
      } catch (error) {
        for (const call of batch) call.reject(error);
      } finally {
        for (const cleanup of cleanups) cleanup();
      }
    }
    this.#isServing = false;
  }

  /** Serves a batch. Returns false if its write met a conflict, and its swaps have to be tried again. */
  async #attempt(batch: readonly Call[], lease: JsonObject | undefined, signal: AbortSignal): Promise<boolean> {
    const draft = new LeaseDraft(lease);
    const swaps = this.#answer(batch.filter((call) => this.#calls.has(call)), lease, draft);
    if (swaps.length === 0) return true;
    const isWritten = await this.#lease.annotate(lease, draft.changes, signal) !== undefined;
    for (const call of swaps) {
      if (isWritten) call.resolve(call.expected);
      else if (++call.conflicts >= STORE_LIMITS.attempts) {
        const { title } = this.#lease;
        call.reject(new Error(`Others changed the ${title} during each of ${call.conflicts} attempts to write it`));
      }
    }
    return isWritten;
  }

  /**
   * Answers the reads, and the swaps whose expected text does not match. Puts the other swaps into `draft` and returns
   * them. Only the first swap of each key is taken, and later ones wait for the next batch.
   */
  #answer(batch: readonly Call[], lease: JsonObject | undefined, draft: LeaseDraft): Call[] {
    const swaps = new Map<string, Call>();
    for (const call of batch) {
      const { key, expected, next } = call;
      const found = textIn(lease, key);
      if (next === undefined || found !== expected) call.resolve(found);
      else if (swaps.has(key)) continue;
      else if (draft.put(key, next)) swaps.set(key, call);
      // Reject only this swap. If it were written, the server would refuse the whole batch as too large.
      else call.reject(this.#full());
    }
    return [...swaps.values()];
  }

  #full(): WitnessError {
    return new WitnessError(
      `The ${this.#lease.title} is full: Kubernetes allows ${STORE_LIMITS.annotationBytes} bytes of annotations. ` +
        "That suffices for the jobs of one cluster, so give each cluster its own with DEMOCRACY_JOBS_LEASE=NAME, and " +
        `list that name in its Role. ${onMoving("the Lease")}`,
    );
  }
}
