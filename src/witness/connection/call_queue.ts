/**
 * The calls that wait for a connection. Here they fill no client, and can be taken back.
 *
 * @module
 */

import type { Priority } from "../../base/store_calls.ts";
import type { PoolLink } from "./link.ts";

/** The most calls that wait. A job has about two at a time. */
export const QUEUE_LENGTH = 65_536;

/** "blocked" is for a key whose last call has held a connection in vain. */
export type Lane = Priority | "blocked";

const LANES: readonly Lane[] = ["voters", "lease", "job", "blocked", "history"];

/** One read or swap. */
export interface Call {
  readonly action: "read" | "swap";
  readonly key: string;
  lane: Lane;
  /** When it first met a lock, in monotonic ms. */
  lockedAt?: number;
  /** Whether its caller has had an error, as after an abort. */
  isRejected: boolean;
  /** Sends it, and gives its caller the answer. */
  run(link: PoolLink): Promise<void>;
  reject(error: unknown): void;
}

/** Whether a lease depends on the call. */
export function isUrgent({ lane }: Call): boolean {
  return lane === "voters" || lane === "lease";
}

/** Calls leave by their lane, and within a lane in order. */
export class CallQueue {
  /** Each call, with the time at which it came. */
  readonly #lanes = new Map(LANES.map((lane) => [lane, new Map<Call, number>()]));

  get size(): number {
    return LANES.reduce((sum, lane) => sum + this.#of(lane).size, 0);
  }

  /** If the queue is full, the oldest of the least urgent calls fails. */
  add(call: Call, time: number): void {
    this.#of(call.lane).set(call, time);
    if (this.size <= QUEUE_LENGTH) return;
    const [dropped] = this.take(this.lanes().at(-1)!, 1);
    dropped!.reject(new Error(`this process already has ${QUEUE_LENGTH} calls that wait for the store`));
  }

  delete(call: Call): void {
    const calls = this.#of(call.lane);
    // An old Map keeps all that has passed through it until a full collection.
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
