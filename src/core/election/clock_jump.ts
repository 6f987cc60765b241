/**
 * Detects jumps of the wall clock against the monotonic clock. A jump means that the machine slept, its clock was set,
 * or it was restored to an earlier state (a snapshot or clone) and has forgotten its later promises.
 *
 * @module
 */

import { leaveOffice, stepBack } from "./candidate.ts";
import { endCandidacies, giveUpAll } from "./named/commands.ts";
import { endAllSupport } from "./support.ts";
import { type Election, quarantineOf, recordOf } from "./state.ts";

/** Threshold for a clock jump, as a fraction of the timeout. */
const JUMP = 0.5;

/**
 * Compares the clocks with the previous step. After a jump this member may have forgotten promises, so it stops
 * standing and withholds its vote as if it had just started. Quorum "none" has no promises to keep.
 */
export function noteClocks(self: Election): void {
  const { durability, voting, ground: { config, now, wall } } = self;
  const jump = wall - now - self.skew;
  self.skew = wall - now;
  if (config.quorum === "none" || Math.abs(jump) <= JUMP * config.timeout) return;
  voting.quarantineUntil = Math.max(voting.quarantineUntil, now + quarantineOf(config));
  if (durability !== undefined) {
    // The disk may have been set back, too: a restart must not end this quarantine.
    durability.restorable = undefined;
    durability.isUrgent = true;
  }
  voting.floorTerm = 0;
  endAllSupport(self);
  voting.deferred = undefined;
  for (const peer of self.membership.voters.items) recordOf(self, peer).toldIdleAt = -Infinity;
  // A restored machine may hold a lease that has since passed to a peer. A backward jump does not affect a lease.
  if (jump > 0) leaveOffice(self, "suspended", undefined);
  stepBack(self);
  if (jump > 0) giveUpAll(self, "suspended");
  else endCandidacies(self);
}
