/**
 * Tells a named election that stays without a leader from one that is only failing over.
 *
 * @module
 */

/** The longest that an ordinary failover leaves an election without a leader, with room for a split vote. */
const FAILOVER_TIMEOUTS = 3;

/** The time without a leader in one election, as one member sees it. Times are monotonic ms. */
export class Vacancy {
  readonly #timeout: number;
  #since: number;
  /** Undefined while nobody leads. */
  #ledSince: number | undefined;

  /** `timeout` is the member's option. `isLed` is whether the election has a leader at `now`. */
  constructor(timeout: number, isLed: boolean, now: number) {
    this.#timeout = timeout;
    this.#since = now;
    this.#ledSince = isLed ? -Infinity : undefined;
  }

  /** Notes a change of the leader. */
  note(isLed: boolean, now: number): void {
    // Work that fails at once has a leader for a moment after each backoff. Such a lead does not restart the count.
    if (!isLed && now - (this.#ledSince ?? now) >= this.#timeout) this.#since = now;
    this.#ledSince = isLed ? this.#ledSince ?? now : undefined;
  }

  /** Whether nobody leads, and that has lasted longer than a failover takes. */
  outlastsFailover(now: number): boolean {
    return this.#ledSince === undefined && now - this.#since > FAILOVER_TIMEOUTS * this.#timeout;
  }
}
