/**
 * The calls that wait for a connection. They wait here and not in a driver's queue, so that they can be ordered by
 * urgency, and withdrawn when their caller aborts.
 *
 * @module
 */

import type { Priority } from "../../contracts/store_calls.ts";
import type { PoolLink } from "./link.ts";

/** The most calls that may wait. It allows for many jobs, each of which has about two calls open at a time. */
export const QUEUE_LENGTH = 65_536;

/**
 * The queue that a call waits in. Usually it is the call's priority, of which "voters", for the cluster's record, is
 * the highest. It is "blocked" if an earlier call for the same key held a connection for long and then failed. The
 * blocked calls share one connection, so that they cannot hold up the others.
 */
export type Lane = Priority | "blocked";

const LANES: readonly Lane[] = ["voters", "lease", "job", "blocked", "history"];

/** One read or swap. */
export interface Call {
  readonly action: "read" | "swap";
  readonly key: string;
  lane: Lane;
  /** When the call first failed on another session's lock, in monotonic ms. Undefined if it never has. */
  lockedAt?: number;
  /** Whether the call's promise has been rejected, as by an abort. It is then never queued again. */
  isRejected: boolean;
  /** Sends the call, and resolves its promise with the answer. If this rejects, the pool retries or calls `reject`. */
  run(link: PoolLink): Promise<void>;
  reject(error: unknown): void;
}

/** Whether a lease depends on the call. */
export function isUrgent({ lane }: Call): boolean {
  return lane === "voters" || lane === "lease";
}

/** A priority queue. Calls leave in the order of `LANES`, and within a lane in the order of their arrival. */
export class CallQueue {
  /**
   * For each lane, its waiting calls in order, each with the time at which it was added, in ms on the pool's own clock.
   */
  readonly #lanes = new Map(LANES.map((lane) => [lane, new Map<Call, number>()]));

  get size(): number {
    return LANES.reduce((sum, lane) => sum + this.#of(lane).size, 0);
  }

  /** Adds a call that has come at `time`. If the queue is then too long, the oldest of the least urgent calls fails. */
  add(call: Call, time: number): void {
    this.#of(call.lane).set(call, time);
    if (this.size <= QUEUE_LENGTH) return;
    const [dropped] = this.take(this.lanes().at(-1)!, 1);
    dropped!.reject(new Error(`this process already has ${QUEUE_LENGTH} calls that wait for the store`));
  }

  delete(call: Call): void {
    const calls = this.#of(call.lane);
    // Replace an emptied Map. A long-lived one keeps its deleted entries in memory until a full garbage collection.
    if (calls.delete(call) && calls.size === 0) this.#lanes.set(call.lane, new Map());
  }

  /** Returns the lanes in which calls wait, the most urgent first. */
  lanes(): Lane[] {
    return LANES.filter((lane) => this.#of(lane).size > 0);
  }

  /** Returns when the oldest call of a lane came. */
  oldest(lane: Lane): number {
    return this.#of(lane).values().next().value ?? Infinity;
  }

  /** Removes and returns up to `count` calls that came at `latest` or before. */
  take(lane: Lane, count: number, latest = Infinity): Call[] {
    const calls: Call[] = [];
    for (const [call, time] of this.#of(lane)) {
      if (calls.length === count || time > latest) break;
      calls.push(call);
      this.delete(call);
    }
    return calls;
  }

  /** Fails the calls that came at `latest` or before. */
  reject(error: unknown, latest?: number): void {
    for (const call of LANES.flatMap((lane) => this.take(lane, Infinity, latest))) call.reject(error);
  }

  #of(lane: Lane): Map<Call, number> {
    return this.#lanes.get(lane)!;
  }
}
