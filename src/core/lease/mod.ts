/**
 * Votes and leases. This folder and `../voters` are the kernel: every rule that "at most one leader" rests on. The rest
 * of the core is policy, which decides when to call the kernel.
 *
 * Policy may ask and decide in any order, and may drop, delay or repeat a message. What it sends must be what the
 * kernel has built, and it passes no `Fact`, an argument that the kernel cannot check. A decision that would break a
 * rule has no effect, or throws a `BrokenInvariant` before it changes anything. `tests/protocol/kernel` makes such calls at
 * random.
 *
 * @module
 */

import type { Context } from "../context.ts";
import type { Genuine, View } from "../util/access.ts";
import type * as proposer from "./proposer.ts";
import type * as state from "./state.ts";

export interface LeaseState extends View<Omit<state.LeaseState, "context">>, Genuine {
  readonly context: Context;
}
export type Candidacy = View<state.Candidacy>;
export type HeldAnswers = View<proposer.HeldAnswers>;

// Questions.
export { barTo, isVoteFor, refusalTo, stateIn } from "./acceptor.ts";
export { isOutdated } from "./candidacy.ts";
export { leaseLength, quarantineLength } from "./length.ts";
export { hasJumped, isIdle } from "./quarantine.ts";
export { type Holder, isQuarantined, isWithholding, type PeerClaim } from "./state.ts";
export { forceEnds, isInForce } from "./support.ts";
export { hasEnded, highestTermOf, isAbsurd } from "./terms.ts";

// Decisions, and the messages that they give.
export { answerWith, deferredClaim, noteContested, vote } from "./acceptor.ts";
export { beginCandidacy, endCandidacy, raiseTerm } from "./candidacy.ts";
export { restoreVotes } from "./durability.ts";
export { reviewLeases, reviewVoters } from "./leases.ts";
export { leave, writeRecord } from "./member.ts";
export { openRequest, releaseWith, requestWith } from "./proposer.ts";
export { reviewFloor, shortenQuarantine } from "./quarantine.ts";
export { noteTerm } from "./terms.ts";

// Decisions to take a part of the message that was delivered in this step.
export { freeReleased, supportRequest } from "./acceptor.ts";
export { countHeld, countReceived, holdAnswer } from "./proposer.ts";

// Facts: the peers' messages and the host's proofs. Policy cannot call these.
export { deliver, freeGone, freeLeaver } from "./member.ts";
export { noteIdle } from "./quarantine.ts";

// For the code that creates a member and runs its steps: the clocks, the options, a new boot and the disk.
export { loadState, noteSave, saveState } from "./durability.ts";
export { retractStep } from "./failed_save.ts";
export { advance, reboot, updateConfig } from "./member.ts";
export { createLeaseState } from "./state.ts";
