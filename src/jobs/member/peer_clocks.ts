/**
 * Compares this member's wall clock with a peer's. A leader that seems late may only have the better clock.
 *
 * @module
 */

import type { JobHost } from "../../host/job_host.ts";
import { isTime } from "../records/format.ts";

/** In ms: the least time between two questions to one peer, and for how long its answer holds. */
const CLOCK_QUESTION = { gap: 1000, holds: 60_000 } as const;
/** The most ms by which this member's clock may be ahead. A follower gives its leader at least as long. */
export const MOST_AHEAD = 4000;

/** What one member knows of its peers' clocks. */
export class PeerClocks {
  readonly #host: JobHost;
  /** By the id of each peer that was asked. `until` is in monotonic ms. */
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

  /** Takes a question or an answer. Returns whether it has just learned that its clock agrees with the peer's. */
  hear({ of, time }: Record<string, unknown>, from: string): boolean {
    const { clock, publish, settings: { id } } = this.#host;
    if (of === id) publish({ clock: { time: Math.floor(clock.wall()) } });
    const before = this.#verdicts.get(from);
    if (!isTime(time) || before === undefined) return false;
    const agrees = clock.wall() - Number(time) <= MOST_AHEAD;
    this.#verdicts.set(from, { agrees, until: clock.now() + CLOCK_QUESTION.holds });
    return agrees && !before.agrees;
  }
}
