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

/** Whether it may stand in the default election. */
export function isEligible(self: ElectionState): boolean {
  return mayLead(self) && self.context.now >= self.default.retiredUntil;
}

/** Whether peers should wait for it, or hand over to it, in the default election. They know this as `eligible`. */
export function isWilling(self: ElectionState): boolean {
  return isEligible(self) && !standsLast(self.default);
}
