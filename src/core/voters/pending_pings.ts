/**
 * Pings that may still be answered. A lease can rest on their send times, because an ack confirms the record.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { drawNonce, type Words } from "../util/nonce.ts";
import type { Owner } from "./state.ts";

/** A ping that may be answered. */
interface PendingPing {
  nonce: number;
  /** Monotonic ms. */
  sentAt: number;
  /** The same moment on the wall clock. */
  wall: number;
}

/** Marks a free slot. No ping uses this nonce. */
const FREE = -1;
/** The longest round trip that can be measured, in timeouts. */
const LONGEST_TRIP = 8;

/** The latest pings to one peer. Slots are reused, because every heartbeat needs one. */
export class PendingPings {
  readonly #slots: PendingPing[] = [];

  /** Number of slots. */
  get size(): number {
    return this.#slots.length;
  }

  /** Records a ping that is sent now or later, and returns its nonce. That is new, so no earlier ack can match. */
  add({ now, wall, config }: Owner, stream: Words): number {
    const slot = this.#nextSlot(now - LONGEST_TRIP * config.timeout);
    slot.sentAt = now;
    slot.wall = wall;
    return slot.nonce = drawNonce(stream);
  }

  /** At the limit, it reuses the oldest. It spares the first slot if that is from after `stale`, to notice very late acks. */
  #nextSlot(stale: number): PendingPing {
    let slot: PendingPing | undefined;
    for (let index = (this.#slots[0]?.sentAt ?? stale) > stale ? 1 : 0; index < this.#slots.length; index++) {
      const other = this.#slots[index]!;
      if (slot === undefined || other.sentAt < slot.sentAt) slot = other;
    }
    if (slot !== undefined && (slot.nonce === FREE || this.#slots.length >= LIMITS.outstandingPings)) return slot;
    const added = { nonce: FREE, sentAt: -Infinity, wall: -Infinity };
    this.#slots.push(added);
    return added;
  }

  /** The ping with that nonce; undefined when there is none. */
  find(nonce: number): Readonly<PendingPing> | undefined {
    for (let index = 0; index < this.#slots.length; index++) {
      const slot = this.#slots[index]!;
      if (slot.nonce === nonce) return slot;
    }
    return undefined;
  }

  /** Whether an unanswered ping was sent after `from` and before `to`. */
  hasBetween(from: number, to: number): boolean {
    return this.#slots.some(({ sentAt }) => from < sentAt && sentAt < to);
  }

  /** Frees the slot of an answered ping. */
  free(slot: PendingPing): void {
    slot.nonce = FREE;
    slot.sentAt = -Infinity;
  }

  /** Discards all pings. */
  clear(): void {
    this.#slots.length = 0;
  }
}
