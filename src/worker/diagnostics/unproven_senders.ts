/**
 * Tells a member behind NAT from one with a wrong `advertise`. Both send from another address than they advertise, and
 * the core greets both at the advertised one. The first answers and joins. Only the second goes on pinging unverified.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type { Boot } from "../../core/message/message.ts";

/** How long a sender has to complete its handshake, in multiples of `timeout`. */
const HANDSHAKE_TIMEOUTS = 2;

/** The unlisted processes that have been greeted at another address than they send from. Times are monotonic ms. */
export class UnprovenSenders {
  readonly #patience: number;
  readonly #firstGreetedAt = new Map<Boot, number>();

  /** `timeout` is the member's timeout, in ms. */
  constructor(timeout: number) {
    this.#patience = HANDSHAKE_TIMEOUTS * timeout;
  }

  /** Notes a greeting, and returns whether the process should have joined by now. */
  isOverdue(boot: Boot, now: number): boolean {
    const times = this.#firstGreetedAt;
    const first = times.get(boot);
    if (first !== undefined) return now - first >= this.#patience;
    times.set(boot, now);
    if (times.size > LIMITS.strangers) times.delete(times.keys().next().value!);
    return false;
  }

  has(boot: Boot): boolean {
    return this.#firstGreetedAt.has(boot);
  }

  /** Forgets a process that has joined, so that a later handshake gets the full time again. */
  forget(boot: Boot): void {
    this.#firstGreetedAt.delete(boot);
  }
}
