/**
 * Distinguishes a slow start with a distant store from an outage, so that a healthy start logs no warning. Logging in,
 * creating the table, writing the first record and being admitted by the peers take about twenty round trips.
 *
 * @module
 */

import { DEFAULTS } from "../../base/limits.ts";
import type { QuorumStatus } from "../../core/step.ts";

/**
 * How long the store's first answer, the listed peers' first word and the whole start may take, in multiples of the
 * member's `timeout`. A `timeout` above the default counts as the default.
 */
const START_TIMEOUTS = { firstAnswer: 5, listedPeers: 4, start: 10 } as const;
/**
 * The start may take this many times as long as the store's first answer took. With a nearby store, warnings are thus
 * hardly delayed.
 */
const START_PER_ANSWER = 4;

/** Follows one member's start. Times are monotonic ms. */
export class SlowStart {
  readonly #timeout: number;
  readonly #startedAt: number;
  /** Whether the start has failed or succeeded. */
  #isOver = false;
  /** How long the start may take. Undefined until the witness answers. */
  #allowed: number | undefined;

  constructor(timeout: number, now: number) {
    this.#timeout = Math.min(timeout, DEFAULTS.timeout);
    this.#startedAt = now;
  }

  /** Whether to hold warnings back, because the member may only be starting slowly. Call this method on every tick. */
  excuses({ witness, hasLeader, isQuorum }: QuorumStatus, now: number, error: string | undefined): boolean {
    if (witness === undefined) return false;
    const age = now - this.#startedAt;
    this.#isOver ||= error !== undefined || (hasLeader && isQuorum);
    if (this.#isOver) return false;
    if (Number.isFinite(witness.lastContact)) {
      this.#allowed ??= Math.min(START_PER_ANSWER * age, START_TIMEOUTS.start * this.#timeout);
    }
    const reason = witness.wait?.reason;
    // A platform lists its pods before their programs have loaded, and that takes longer on some machines.
    if (reason === "unheard") return !witness.isAway && age < START_TIMEOUTS.listedPeers * this.#timeout;
    // "unwritten" is normal at the start too: the first write is still on its way, or another member has created the
    // record first.
    const isUsual = reason === undefined || reason === "unread" || reason === "founding" || reason === "unwritten";
    return isUsual && age < (this.#allowed ?? START_TIMEOUTS.firstAnswer * this.#timeout);
  }
}
