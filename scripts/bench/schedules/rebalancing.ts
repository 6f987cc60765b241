/**
 * Waits for the end of the rebalancing. A member that starts early takes more than its share of the leads, and then hands
 * them over. A burst during that time would measure the hand-overs too.
 *
 * @module
 */

import { DEFAULTS } from "../../../src/base/limits.ts";

/** The ms without a change after which no lead will move. A move that has failed is tried again after ten timeouts. */
export const QUIET = 12 * DEFAULTS.timeout;
/** The ms between two looks. Each costs the members a little. */
const PACE = 250;
/** A hash assigns the leads, so a member's share is never this many standard deviations below the mean. */
const DEVIATIONS = 5;

/** What one member reports. */
export interface Leads {
  /** The schedules that it leads now. */
  readonly led: number;
  /** How often it has won a lead. */
  readonly elected: number;
}

/** What to wait for. Times are in ms. */
export interface Rebalancing {
  readonly schedules: number;
  readonly quiet: number;
  readonly within: number;
  /** Asks all members. */
  look(): Promise<readonly Leads[]>;
  now(): number;
  sleep(ms: number): Promise<void>;
}

/**
 * Waits until all schedules are led, each member has its share, and no lead has changed for `quiet`. Returns the time of
 * the last change. Throws if that takes longer than `within`.
 */
export async function untilRebalanced({ schedules, quiet, within, look, now, sleep }: Rebalancing): Promise<number> {
  const end = now() + within;
  let [leads, changedAt] = [await look(), now()];
  while (!isShared(leads, schedules) || now() - changedAt < quiet) {
    if (now() >= end) {
      throw new Error(
        `The rebalancing did not end within ${within} ms: the members lead ${leads.map(({ led }) => led).join(", ")} ` +
          `of ${schedules} schedules, and the last change was ${now() - changedAt} ms ago`,
      );
    }
    await sleep(PACE);
    const before = leads;
    leads = await look();
    if (JSON.stringify(leads) !== JSON.stringify(before)) changedAt = now();
  }
  return changedAt;
}

/** Quiet alone proves nothing, because no lead moves while new voters catch up. With late answers that takes long. */
function isShared(leads: readonly Leads[], schedules: number): boolean {
  const mean = schedules / leads.length;
  return leads.reduce((sum, { led }) => sum + led, 0) === schedules &&
    leads.every(({ led }) => led >= mean - DEVIATIONS * Math.sqrt(mean));
}
