/**
 * Votes and leases. This folder and `../voters` are the kernel: every rule that "at most one leader" rests on.
 *
 * A caller may ask, decide and pass on facts in any order, and may drop, delay or repeat a message. The facts must be
 * true, and what it sends must be what the kernel has built. A decision that would break a rule has no effect, or throws a
 * `BrokenInvariant` before it changes anything. `tests/kernel` makes such calls at random.
 *
 * @module
 */

// Questions.
export { barTo, isVoteFor, refusalTo, stateIn } from "./acceptor.ts";
export { isOutdated } from "./candidacy.ts";
export { leaseLength, quarantineLength } from "./length.ts";
export { hasJumped, isIdle } from "./quarantine.ts";
export { type Candidacy, type Holder, isQuarantined, isWithholding, type LeaseState } from "./state.ts";
export { forceEnds, isInForce } from "./support.ts";
export { hasEnded, highestTermOf, isAbsurd } from "./terms.ts";

// Decisions, and the messages that they give.
export { answerWith, noteContested, vote } from "./acceptor.ts";
export { beginCandidacy, endCandidacy, raiseTerm } from "./candidacy.ts";
export { restoreVotes } from "./durability.ts";
export { reviewLeases, reviewVoters } from "./leases.ts";
export { leave, writeRecord } from "./member.ts";
export { openRequest, releaseWith, requestWith } from "./proposer.ts";
export { reviewFloor, shortenQuarantine } from "./quarantine.ts";
export { noteTerm } from "./terms.ts";

// Facts: the peers' messages and the host's proofs.
export { freeReleased, supportRequest } from "./acceptor.ts";
export { freeGone, freeLeaver } from "./member.ts";
export { countAnswer, countHeld, type HeldAnswers, holdAnswer } from "./proposer.ts";
export { noteIdle } from "./quarantine.ts";

// For the code that creates a member and runs its steps: the clocks, a new boot and the disk.
export { loadState, noteSave, saveState } from "./durability.ts";
export { retractStep } from "./failed_save.ts";
export { advance, reboot } from "./member.ts";
export { createLeaseState } from "./state.ts";
