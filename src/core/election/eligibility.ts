/**
 * Whether this member may lead, and wants to.
 *
 * @module
 */

import { standsLast } from "./participation.ts";
import type { ElectionState } from "./state.ts";

/** Whether this member may begin to lead any election. */
export function mayLead({ context: { config }, membership, stalled, isSplit, closing }: ElectionState): boolean {
  return config.eligible && !stalled && !isSplit && !closing && !membership.listing.isDelisted;
}

/** Whether this member may stand in the default election. After resigning, it stands aside until `retiredUntil`. */
export function isEligible(self: ElectionState): boolean {
  return mayLead(self) && self.context.now >= self.default.retiredUntil;
}

/**
 * Whether peers should wait for this member to stand in the default election, and hand over to it. Its status sends
 * this as `eligible`.
 */
export function isWilling(self: ElectionState): boolean {
  return isEligible(self) && !standsLast(self.default);
}
