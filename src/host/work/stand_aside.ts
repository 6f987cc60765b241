/**
 * How long a member stays out of an election after it has failed as the leader, so that another member can lead.
 *
 * @module
 */

import { Backoff } from "../../base/backoff.ts";
import type { Clock } from "../../base/clock.ts";

/**
 * The times for which a member stands aside after one kind of failure. Each consecutive failure doubles the time, until
 * the caller decides that the trouble is over and calls `reset`. All times are in ms, on the monotonic clock.
 */
export class StandAside {
  /** The limit of the doubling. */
  readonly longest: number;
  readonly #backoff: Backoff;
  readonly #clock: Pick<Clock, "now">;
  #failedAt = -Infinity;
  #endsAt = -Infinity;

  /** The time starts at `first` and doubles up to `longest`. The clock's jitter shortens each time by up to a half. */
  constructor(first: number, longest: number, clock: Pick<Clock, "now" | "jitter">) {
    this.longest = longest;
    this.#backoff = new Backoff(first, longest, clock);
    this.#clock = clock;
  }

  /** Returns times without jitter: `first`, twice that, and so on. */
  static exact(first: number, longest: number, clock: Pick<Clock, "now">): StandAside {
    return new StandAside(first, longest, { now: () => clock.now(), jitter: () => 1 });
  }

  /** The number of failures in a row. */
  get failures(): number {
    return this.#backoff.failures;
  }

  /** When the latest failure happened, or -Infinity before the first. */
  get failedAt(): number {
    return this.#failedAt;
  }

  /** When the member stops standing aside for the latest failure, or -Infinity before the first. */
  get endsAt(): number {
    return this.#endsAt;
  }

  /** Records a failure, and returns for how many whole ms the member should stand aside. */
  fail(): number {
    const ms = Math.ceil(this.#backoff.next());
    this.#failedAt = this.#clock.now();
    this.#endsAt = this.#failedAt + ms;
    return ms;
  }

  /** Forgets the failures so far, so that the next one gets the first time again. */
  reset(): void {
    this.#backoff.reset();
  }
}

/** Says for how many ms a member stands aside. A hold-down can prolong that, except in the default election. */
export function standsAsideText(ms: number, election: string | undefined): string {
  const text = `this member stands aside for ${ms} ms`;
  return election === undefined ? text : `${text}, and a named election or shard may stay away from it for longer`;
}
