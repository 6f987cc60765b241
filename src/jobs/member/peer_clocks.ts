/**
 * Compares this member's wall clock with a peer's. A follower runs a firing that its leader seems to have left undone,
 * but the leader may only seem late because the follower's clock is ahead. So the follower first asks for the leader's
 * time.
 *
 * @module
 */

import type { JobHost } from "../job_host.ts";
import { isTime } from "../records/format.ts";

/** In ms: the least time between two questions to one peer, and for how long its answer holds. */
const CLOCK_QUESTION = { gap: 1000, holds: 60_000 } as const;
/**
 * This member's clock agrees with a peer's if it is at most this many ms ahead. A follower gives its leader at least
 * this long to begin a run, so a clock that is ahead by less cannot make the follower begin it before it is due.
 */
export const MAX_CLOCK_LEAD = 4000;

/** What one member knows of its peers' clocks. */
export class PeerClocks {
  readonly #host: JobHost;
  /** Whether the clocks agree, by the id of each peer that was asked. An entry expires at `until`, in monotonic ms. */
  readonly #verdicts = new Map<string, { readonly agrees: boolean; readonly until: number }>();

  constructor(host: JobHost) {
    this.#host = host;
  }

  /** Whether this member's clock is known not to be far ahead of the peer's. Asks the peer if nothing is known. */
  agreesWith(id: string): boolean {
    const now = this.#host.clock.now();
    for (const [peer, { until }] of this.#verdicts) if (until <= now) this.#verdicts.delete(peer);
    if (!this.#verdicts.has(id)) {
      this.#verdicts.set(id, { agrees: false, until: now + CLOCK_QUESTION.gap });
      this.#host.publish({ clock: { of: id } });
    }
    return this.#verdicts.get(id)!.agrees;
  }

  /** Handles a peer's question or answer. Returns whether the answer newly shows that the two clocks agree. */
  hear({ of, time }: Record<string, unknown>, from: string): boolean {
    const { clock, publish, settings: { id } } = this.#host;
    if (of === id) publish({ clock: { time: Math.floor(clock.wall()) } });
    const before = this.#verdicts.get(from);
    if (!isTime(time) || before === undefined) return false;
    const agrees = clock.wall() - Number(time) <= MAX_CLOCK_LEAD;
    this.#verdicts.set(from, { agrees, until: clock.now() + CLOCK_QUESTION.holds });
    return agrees && !before.agrees;
  }
}
