/**
 * Support is a voter's single promise to a requesting process, renewed by each request. Votes granted to that process
 * stay in force exactly as long as the support. This is CockroachDB's store liveness under PaxosLease's rules.
 *
 * @module
 */

import { NO_VOTES } from "../message/blank.ts";
import type { Answer, Boot, Request, Vote } from "../message/message.ts";
import { LIMITS } from "../../base/limits.ts";
import type { Ballot, Holder } from "./ballot.ts";
import type { ElectionState, Support } from "./state.ts";

/** The epoch of votes that were given before a restart. No promise of this process has it. */
const RESTORED_EPOCH = -1;

/**
 * Accepts a request from the process `from` and returns the support under which to handle it. Returns undefined if the
 * request is outdated or a duplicate, or if its support has since expired.
 */
export function support(
  self: ElectionState,
  from: Boot,
  { sequence, part }: Pick<Request, "sequence" | "part">,
): Support | undefined {
  const { now, config } = self.context;
  const known = supportOf(self, from);
  if (part >= LIMITS.requestParts) return undefined;
  const bit = 1 << part;
  if (sequence < known.sequence) return undefined;
  if (sequence === known.sequence) {
    // A duplicate packet must not extend a promise.
    if ((known.parts & bit) !== 0 || now >= known.expiresAt) return undefined;
    known.parts |= bit;
    return known;
  }
  if (now >= known.expiresAt) known.epoch = nextEpoch(self);
  known.sequence = sequence;
  known.parts = bit;
  known.promisedBy = sequence;
  known.expiresAt = now + config.timeout;
  return known;
}

/** Ends the support and all votes for a departed process. Its requests are ignored from now on. */
export function endSupport(self: ElectionState, from: Boot): void {
  const known = self.voting.supports.get(from);
  if (known === undefined) return;
  known.sequence = Infinity;
  known.expiresAt = known.restoredUntil = -Infinity;
  known.owesAnswer = false;
}

/** Ends all support, because this member may have forgotten its promises. Earlier requests are ignored. */
export function endAllSupport(self: ElectionState): void {
  for (const known of self.voting.supports.values()) known.expiresAt = known.restoredUntil = -Infinity;
}

/**
 * Keeps the votes that `boot` got before a restart in force `until` then. They are never prolonged, because their holder
 * may have released them already. It claims any that it still wants again. Returns the holder for those votes.
 */
export function restoreSupport(self: ElectionState, boot: Boot, until: number): Holder {
  const known = supportOf(self, boot);
  known.restoredUntil = until;
  return holderOf(known, boot, RESTORED_EPOCH);
}

/** Returns the holder that all votes for the supported process `boot` share in this epoch. */
export function holderOf(known: Support, boot: Boot, epoch: number): Holder {
  if (known.holder?.epoch !== epoch) known.holder = { boot, epoch };
  return known.holder;
}

/** Builds an answer from the support for a process and the votes on its claims. */
export function answerWith({ context }: ElectionState, { promisedBy, epoch }: Support, votes: readonly Vote[]): Answer {
  const answer = context.pool.answer();
  void ({
    sequence: answer.sequence = promisedBy,
    epoch: answer.epoch = epoch,
    votes: answer.votes = votes,
  } satisfies Answer);
  return answer;
}

/** Leaves an answer to the next heartbeat if it only renews support. Returns whether it did. */
export function deferAnswer({ voting }: ElectionState, to: Boot, { epoch, votes }: Answer): boolean {
  const known = voting.supports.get(to);
  if (known?.epoch !== epoch || votes.length > 0) return false;
  known.owesAnswer = true;
  return true;
}

/** Whether an answer to this process waits for a heartbeat. */
export function owesAnswerTo({ voting }: ElectionState, to: Boot): boolean {
  return voting.supports.get(to)?.owesAnswer === true;
}

/** Takes the answer to piggyback on a heartbeat to this process, if any. */
export function owedAnswer(self: ElectionState, to: Boot): Answer | undefined {
  const known = self.voting.supports.get(to);
  if (known?.owesAnswer !== true) return undefined;
  known.owesAnswer = false;
  return answerWith(self, known, NO_VOTES);
}

/** Returns when a holder's votes expire unless its support is renewed, or `-Infinity` if they are not in force. */
export function forceEnds({ voting, context: { now } }: ElectionState, holder: Holder | undefined): number {
  if (holder === undefined) return -Infinity;
  const known = voting.supports.get(holder.boot);
  if (holder.epoch === RESTORED_EPOCH) {
    return known !== undefined && now < known.restoredUntil ? known.restoredUntil : -Infinity;
  }
  return known?.epoch === holder.epoch && now < known.expiresAt ? known.expiresAt : -Infinity;
}

/** Whether the vote in that ballot is in force. */
export function isInForce(self: ElectionState, { holder }: Ballot): boolean {
  return forceEnds(self, holder) !== -Infinity;
}

/** Epochs follow the wall clock, so a machine restored to an earlier state does not reuse one. */
function nextEpoch({ voting, context: { wall } }: ElectionState): number {
  return voting.epoch = Math.max(voting.epoch + 1, Math.min(Math.floor(wall), LIMITS.maxTerm));
}

/** Creates a support that promises nothing. */
export function newSupport(): Support {
  return {
    epoch: 0,
    sequence: 0,
    parts: 0,
    promisedBy: 0,
    expiresAt: -Infinity,
    restoredUntil: -Infinity,
    owesAnswer: false,
    elections: 0,
    holder: undefined,
  };
}

function supportOf(self: ElectionState, from: Boot): Support {
  const { supports } = self.voting;
  const known = supports.get(from);
  if (known !== undefined) return known;
  makeRoom(self);
  const fresh = newSupport();
  supports.set(from, fresh);
  return fresh;
}

/**
 * When the table is full, evicts the oldest expired support of a process that is gone. Never evicts a promise in force.
 */
function makeRoom({ voting: { supports }, membership: { byBoot }, context: { now, config } }: ElectionState): void {
  if (supports.size < LIMITS.supports) return;
  for (const [boot, { expiresAt, restoredUntil }] of supports) {
    if (now < Math.max(expiresAt, restoredUntil) || byBoot.has(boot) || boot === config.boot) continue;
    supports.delete(boot);
    return;
  }
}
