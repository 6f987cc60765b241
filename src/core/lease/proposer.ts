/**
 * The proposer: this member as a candidate and leader. It numbers its requests to the voters. Each answer names a
 * request, and a lease counts from when that request was sent.
 *
 * @module
 */

import { NO_CLAIMS } from "../message/blank.ts";
import type { Answer, ElectionName, Release, ReleasedTerm, Request, Vote, Votes } from "../message/message.ts";
import type { RecordStatus } from "../message/record.ts";
import type { Fact, Genuine, View } from "../util/access.ts";
import { expect } from "../util/invariant.ts";
import { confirmByAnswer, mayCount, type Process } from "../voters/mod.ts";
import { voteForSelf } from "./acceptor.ts";
import { claimOf, expectRunning, isRunning } from "./candidacy.ts";
import { assignLease, reviewLeases, voidVotes, withinSet } from "./leases.ts";
import { leaseLength, type SendTime } from "./length.ts";
import { type Acknowledgement, type Candidacy, isWithholding, type LeaseState } from "./state.ts";
import { support } from "./support.ts";
import { hasEnded } from "./terms.ts";

/** A voter's answers that have not been counted yet. All are from one epoch, an unbroken period of its support. */
export interface HeldAnswers extends Process, Genuine {
  readonly epoch: number;
  /** The newest request that the voter has answered. */
  sequence: number;
  readonly votes: Map<ElectionName, Vote>;
}

/**
 * Begins a round of requests for a promise of `length` ms, answers it as a voter, and returns the time from which it
 * counts. A request for less than `timeout` is backdated by the difference, so that all leases have one length.
 */
export function openRequest(self: LeaseState, length: number): SendTime {
  const { proposer, context: { now, wall, config, voters } } = self;
  expect(length > 0 && length <= config.timeout, "a request is for at most the member's timeout");
  const shorter = leaseLength(config.timeout - length, config.drift);
  const sentAt = { now: now - shorter, wall: wall - shorter, backdated: shorter };
  proposer.length = length;
  proposer.newest = sentAt;
  if (voters.kind.hasVotes) proposer.lastAt = now;
  proposer.request = ++proposer.sequence;
  proposer.sent.set(proposer.request, sentAt);
  for (const [sequence, sent] of proposer.sent) {
    if (now - sent.now <= config.timeout) break;
    proposer.sent.delete(sequence);
  }
  if (!isWithholding(self)) answerSelf(self, sentAt);
  reviewLeases(self);
  return sentAt;
}

/**
 * Builds one datagram's part of the newest request, with the claims of these candidacies. Part 0 is a pooled object,
 * valid only in this step.
 */
export function requestWith(
  self: LeaseState,
  part: number,
  isUrgent: boolean,
  candidacies: readonly Candidacy[],
): Request {
  const { proposer: { request: sequence, length }, context: { pool } } = self;
  for (let index = 0; index < candidacies.length; index++) expectRunning(self, candidacies[index]!);
  const claims = candidacies.length === 0 ? NO_CLAIMS : candidacies.map(claimOf);
  if (part > 0) return { sequence, part, lease: length, urgent: isUrgent, claims };
  const request = pool.request();
  void ({
    sequence: request.sequence = sequence,
    part: request.part = part,
    lease: request.lease = length,
    urgent: request.urgent = isUrgent,
    claims: request.claims = claims,
  } satisfies Request);
  return request;
}

/** Builds the release of terms that have ended. A voter then frees its vote for them, and for all earlier ones. */
export function releaseWith(self: LeaseState, nonce: number, terms: readonly ReleasedTerm[]): Release {
  expect(terms.every(({ election, term }) => hasEnded(self, election, term)), "a term is released after it has ended");
  return { kind: "release", nonce, sequence: ++self.proposer.sequence, terms };
}

function answerSelf(self: LeaseState, sentAt: SendTime): void {
  const { proposer: { request: sequence, length, withoutOwnVote }, context: { config: { address, boot } } } = self;
  const own = support(self, boot, { sequence, part: 0, lease: length });
  if (typeof own !== "object") return;
  const changed = acknowledge(self, address, { boot, epoch: own.epoch, sequence, sentAt });
  if (changed === undefined || (changed.length === 0 && withoutOwnVote.size === 0)) return;
  for (const candidacy of new Set([...changed, ...withoutOwnVote])) {
    if (!isRunning(self, candidacy)) continue;
    if (voteForSelf(self, own, claimOf(candidacy))) {
      candidacy.granted.add(address);
      withoutOwnVote.delete(candidacy);
    } else withoutOwnVote.add(candidacy);
    assignLease(self, candidacy);
  }
}

/** Counts the answer in this step's message. Returns the candidacies whose votes from its sender have changed. */
export function countReceived(self: LeaseState): readonly View<Candidacy>[] {
  const { answer, witness } = receivedAnswer(self);
  return countAnswer(self, self.received, answer, witness);
}

function receivedAnswer({ received: { message } }: LeaseState): Omit<Votes, "kind"> {
  expect(message !== undefined && "answer" in message && message.answer !== undefined, "only an answer is counted");
  return message as Votes;
}

/** Counts a voter's answer. `status` came with it. */
export function countAnswer(
  self: LeaseState,
  from: Process,
  { sequence, epoch, votes }: Answer,
  status?: RecordStatus,
): readonly Candidacy[] {
  const { proposer: { candidacies, sent }, context: { voters } } = self;
  if (!mayCount(voters, status)) return NONE;
  const { address, boot } = from;
  const sentAt = epoch > 0 ? sent.get(sequence) : undefined;
  if (sentAt !== undefined) confirmByAnswer(voters, status, sentAt as Fact<SendTime>);
  const voided = sentAt && acknowledge(self, address, { boot, epoch, sequence, sentAt });
  if (votes.length === 0 && (voided === undefined || voided.length === 0)) {
    reviewLeases(self, address);
    return NONE;
  }
  const changed = new Set(voided);
  for (const { election, term, refusal, limit } of votes) {
    const candidacy = candidacies.get(election);
    if (candidacy?.term !== term) continue;
    if (refusal === "future-term") candidacy.refusedAt = limit;
    if (refusal !== undefined || voided === undefined) continue;
    candidacy.granted.add(address);
    changed.add(candidacy);
  }
  for (const candidacy of changed) assignLease(self, candidacy);
  reviewLeases(self);
  return [...changed];
}

const NONE: readonly Candidacy[] = [];

/**
 * Adds this step's answer to those that are held back, or begins anew if it has another process or epoch. Counting them
 * together later is safe, because the network could have delayed them in the same way.
 */
export function holdAnswer(self: LeaseState, before?: HeldAnswers): View<HeldAnswers> {
  expect(!self.context.voters.kind.votesByProcess, "each answer counts under the version of the record that it shows");
  const { address, boot } = self.received;
  const { answer, answer: { epoch, sequence } } = receivedAnswer(self);
  const isSame = before?.address === address && before.boot === boot && before.epoch === epoch;
  const held = isSame ? before : { address, boot, epoch, sequence, votes: new Map() } as HeldAnswers;
  held.sequence = Math.max(held.sequence, sequence);
  for (const vote of answer.votes) {
    if (self.proposer.candidacies.get(vote.election)?.term === vote.term) held.votes.set(vote.election, vote);
  }
  return held;
}

/** Counts the answers that were held back as one. Returns what {@linkcode countReceived} does. */
export function countHeld(self: LeaseState, held: HeldAnswers): readonly View<Candidacy>[] {
  return countAnswer(self, held, { sequence: held.sequence, epoch: held.epoch, votes: [...held.votes.values()] });
}

/**
 * Records a voter's support. Another process or epoch voids its earlier votes; returns the candidacies that had them.
 * Returns undefined for a late answer of another epoch, which must not revive that epoch's votes.
 */
function acknowledge(
  self: LeaseState,
  address: string,
  told: Acknowledgement,
): readonly Candidacy[] | undefined {
  const { proposer } = self;
  const known = proposer.acknowledgements.get(address);
  if (known?.boot === told.boot && known.epoch === told.epoch) {
    if (told.sequence <= known.sequence) return NONE;
    known.sequence = told.sequence;
    // A request for a shorter lease is backdated, but takes back nothing that was promised before.
    if (withinSet(self, told.sentAt).now >= withinSet(self, known.sentAt).now) known.sentAt = told.sentAt;
    return NONE;
  }
  if (known !== undefined && told.sequence <= known.sequence) return undefined;
  proposer.acknowledgements.set(address, told);
  voidVotes(self, address);
  return [...proposer.candidacies.values()].filter(({ granted }) => granted.delete(address));
}
