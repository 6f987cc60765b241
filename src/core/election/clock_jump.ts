/**
 * Detects jumps of the wall clock against the monotonic clock. A jump means that the machine slept, its clock was set,
 * or it was restored to an earlier state (a snapshot or clone) and has forgotten its later promises.
 *
 * @module
 */

import type { Instant } from "../input.ts";
import { leaveOffice, stepBack } from "./candidate.ts";
import { endCandidacies, giveUpAll } from "./named/commands.ts";
import { endAllSupport } from "./support.ts";
import { type ElectionState, quarantineOf, recordOf } from "./state.ts";
import { forgetDistantPromise } from "./terms.ts";

/** Threshold for a clock jump, as a fraction of the timeout. */
const JUMP = 0.5;

/** Whether the clocks have jumped apart since the previous step. */
export function hasJumped({ skew, context: { config } }: ElectionState, { now, wall }: Instant): boolean {
  return Math.abs(wall - now - skew) > JUMP * config.timeout;
}

/**
 * Compares the clocks with the previous step. After a jump this member may have forgotten promises, so it stops
 * standing and withholds its vote as if it had just started. Quorum "none" has no promises to keep.
 */
export function noteClocks(self: ElectionState): void {
  const { durability, voting, context: { config, now, wall } } = self;
  const isJump = hasJumped(self, self.context);
  const jump = wall - now - self.skew;
  self.skew = wall - now;
  if (config.quorum === "none" || !isJump) return;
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
  if (jump > 0) return suspend(self);
  stepBack(self);
  endCandidacies(self);
  for (const ballot of voting.ballots.values()) if (ballot !== self.ballot) forgetDistantPromise(self, ballot, wall);
}

/** Ends all leads and candidacies. */
export function suspend(self: ElectionState): void {
  leaveOffice(self, "suspended", undefined);
  stepBack(self);
  giveUpAll(self, "suspended");
}
