/**
 * Queues messages for peers that have not issued a cookie yet. A _cookie_ is a value that a receiver gives to a sender,
 * and requires in each of its messages. This member has none from a peer that it knows only from gossip.
 *
 * @module
 */

import type { Boot } from "../../core/message/message.ts";
import { LIMITS } from "../../base/limits.ts";
import type { DataFragment } from "../../wire/fragments.ts";

interface Waiting {
  readonly pieces: DataFragment[];
  readonly until: number;
}

/**
 * Queued messages, by the recipient's boot, its random process id. Like all custom messages they are best effort, and
 * are lost if the queue is full or they wait too long.
 */
export class WaitingMessages {
  readonly #byBoot = new Map<Boot, Waiting>();
  #bytes = 0;

  /** Number of queued bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Queues the fragments of a message.
   *
   * @param boot The recipient.
   * @param pieces All fragments of the message.
   * @param until When to give up, in monotonic ms.
   * @returns Whether there was room.
   */
  hold(boot: Boot, pieces: readonly DataFragment[], until: number): boolean {
    const bytes = bytesOf(pieces);
    if (this.#bytes + bytes > LIMITS.waitingMessageBytes) return false;
    this.#bytes += bytes;
    const known = this.#byBoot.get(boot);
    if (known === undefined) this.#byBoot.set(boot, { pieces: [...pieces], until });
    else known.pieces.push(...pieces);
    return true;
  }

  /** Removes and returns the fragments queued for a process, in order. */
  take(boot: Boot): readonly DataFragment[] {
    const waiting = this.#byBoot.get(boot);
    if (waiting === undefined) return [];
    this.#byBoot.delete(boot);
    this.#bytes -= bytesOf(waiting.pieces);
    return waiting.pieces;
  }

  /** Discards the messages that have expired at `now`, in monotonic ms. */
  expire(now: number): void {
    for (const [boot, { until }] of this.#byBoot) if (now >= until) this.take(boot);
  }
}

function bytesOf(pieces: readonly DataFragment[]): number {
  return pieces.reduce((bytes, { payload }) => bytes + payload.length, 0);
}
