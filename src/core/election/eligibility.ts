/**
 * Whether this member may lead, and wants to.
 *
 * @module
 */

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
 * Whether this member asks to be considered in the default election. Its status sends this as `eligible`. A member that
 * yields to a higher stake remains willing, because it takes over as soon as no such peer is left.
 */
export function isWilling(self: ElectionState): boolean {
  const { isLastResort, yields } = self.default;
  return isEligible(self) && !isLastResort && !(yields && self.membership.listing.isUnlisted);
}
