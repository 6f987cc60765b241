/**
 * Derives the time without a leader, and any overlap of leaders, from what the processes answered.
 *
 * @module
 */

import { type Contradiction, contradiction } from "../../../support/harness/belief.ts";
import { coverage } from "../peers/outage.ts";
import type { Answer } from "../peers/rival.ts";

/** A stretch of time, in Unix ms. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** A process, from its start to its end. `to` is Infinity while it runs. */
export interface Lifetime extends Period {
  /** In chronological order. */
  readonly answers: readonly Pick<Answer, "at" | "leads">[];
}

/** Returns each run of answers as the leader. It ends at its last answer, so a late poll never looks like an overlap. */
export function leadsOf({ answers }: Pick<Lifetime, "answers">): Period[] {
  const periods: { from: number; to: number }[] = [];
  for (const [index, { at, leads }] of answers.entries()) {
    if (!leads) continue;
    if (answers[index - 1]?.leads) periods.at(-1)!.to = at;
    else periods.push({ from: at, to: at });
  }
  return periods;
}

/** Returns how many ms of the watched time lie in none of the periods. */
export function uncovered(periods: readonly Period[], watched: Period): number {
  const changes = periods.map(({ from, to }) => [{ at: from, leads: true }, { at: to, leads: false }]);
  return coverage(changes, watched.from, watched.to).leaderless;
}

/** Returns for how many ms of the watched time a process ran and none led. */
export function leaderless(lifetimes: readonly Lifetime[], watched: Period): number {
  return uncovered(lifetimes.flatMap(leadsOf), watched) - uncovered(lifetimes, watched);
}

/** Returns how often, and for how long, two processes led at once. */
export function overlapOf(lifetimes: readonly Lifetime[]): Contradiction {
  return contradiction(
    lifetimes.flatMap((lifetime, index) =>
      leadsOf(lifetime).map((period) => ({ ...period, token: null, member: String(index) }))
    ),
  );
}
