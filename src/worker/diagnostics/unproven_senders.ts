/**
 * Tells a member behind NAT from one with a wrong `advertise`. Both send from another address than they advertise, and
 * the core greets both at the advertised one. The first answers and joins. Only the second goes on pinging unverified.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { Recent } from "../../base/recent.ts";
import type { Boot } from "../../core/message/message.ts";

/** How long a sender has to complete its handshake, in multiples of `timeout`. */
const HANDSHAKE_TIMEOUTS = 2;

/** The unlisted processes that have been greeted at another address than they send from. Times are monotonic ms. */
export class UnprovenSenders {
  readonly #handshakeTime: number;
  readonly #firstGreetedAt = new Recent<number>(LIMITS.strangers);

  /** `timeout` is the member's timeout, in ms. */
  constructor(timeout: number) {
    this.#handshakeTime = HANDSHAKE_TIMEOUTS * timeout;
  }

  /** Notes a greeting, and returns whether the process should have joined by now. */
  isOverdue(boot: Boot, now: number): boolean {
    const first = this.#firstGreetedAt.peek(boot);
    if (first !== undefined) return now - first >= this.#handshakeTime;
    this.#firstGreetedAt.set(boot, now);
    return false;
  }

  has(boot: Boot): boolean {
    return this.#firstGreetedAt.peek(boot) !== undefined;
  }

  /** Forgets a process that has joined, so that a later handshake gets the full time again. */
  forget(boot: Boot): void {
    this.#firstGreetedAt.delete(boot);
  }
}
