/**
 * Decides when to write how long a notice has stood, so that the wait for it goes on after the members have restarted.
 *
 * @module
 */

import { OWN_SHARE, stoodFor } from "../voters/mod.ts";
import { turnAmongPeers } from "./choice.ts";
import { periodOf } from "./reads.ts";
import type { WitnessState } from "./state.ts";

/**
 * Two writes are at least this many timeouts, and this share of the outage, apart. Each one makes a running voter's
 * removal of the notice fail if that is under way, so the voter needs time to try again.
 */
const STEP = { timeouts: 10, outages: 1 / 12 };

/** Whether to write the wait's progress now. Only the member that is first in turn does. */
export function isProgressDue(self: WitnessState): boolean {
  const { recorded, recorded: { base, stood = 0 }, election, context: { config: { timeout } } } = self;
  if (base?.notice !== true || self.hasQuorum) return false;
  const outage = base.sets.length === 0 ? base.outage : Math.max(...base.sets.map((set) => set.outage));
  const step = Math.max(STEP.timeouts * timeout, STEP.outages * outage);
  const age = stoodFor(recorded);
  if (age < stood + step) return false;
  // More progress would save a new member nothing, or the write could hold up the one that ends the wait.
  if (stood >= (1 - OWN_SHARE) * outage || age + step / 2 >= outage) return false;
  // Voters that are known to run will remove the notice after their next read.
  if (election.witnessNews.isCutOff && age <= 2 * periodOf(self)) return false;
  return turnAmongPeers(self) === 0;
}
