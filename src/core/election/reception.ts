/**
 * Handles the election data in a packet. Runs only for verified peers, and at most once per packet.
 *
 * @module
 */

import { drop } from "../drop.ts";
import { isVoteFor, noteEnd, release, stateIn } from "../lease/acceptor.ts";
import { keepVotes } from "../lease/leases.ts";
import { endSupport } from "../lease/support.ts";
import { isAbsurd, noteTerm } from "../lease/terms.ts";
import type { Peer } from "../membership/peer.ts";
import { type Heard, isTrusted, mayClaim } from "../membership/state.ts";
import {
  type Answer,
  type Boot,
  DEFAULT_ELECTION,
  type Release,
  type ReleasedTerm,
  type Status,
} from "../message/message.ts";
import type { RecordStatus } from "../message/record.ts";
import { followLeader, forgetLeader, takeLeaderHint } from "./announce/leader.ts";
import { answerListRequest, noteReleased, noteVersion, takeList } from "./announce/lists.ts";
import { takeAnswer } from "./answers.ts";
import { overtake } from "./candidacy.ts";
import { completeAnswer, noteVoting } from "./changeover.ts";
import { settleConflict } from "./conflicts.ts";
import { outranks } from "./rank.ts";
import { type ElectionState, leadIn, recordOf } from "./state.ts";
import { takeRequest } from "./voting.ts";
import { noteWaste } from "./wasted_votes.ts";

/** Handles a received message. Returns an answer if the message requests one. */
export function respond(self: ElectionState, heard: Heard): Answer | undefined {
  const { peer, from, message } = heard;
  // A stranger can only follow. Refuse its requests, and ignore its votes, releases and leaves.
  const hasSay = peer.wasConfigured || isTrusted(self.membership, peer);
  switch (message.kind) {
    case "release":
      return void (hasSay && takeRelease(self, peer, from, message));
    case "leave":
      return void (hasSay && takeLeave(self, peer, from));
    case "votes":
      return void (hasSay && hearAnswer(self, peer, from, message.answer, message.witness));
    case "record":
      return undefined;
    case "claims":
      return takeRequest(self, message.request, { peer, from, nonce: 0, status: undefined });
    case "list-request":
      return void answerListRequest(self, peer, message.known);
    case "list":
      takeList(self, peer, message);
      for (const { election, term } of message.entries) {
        if (election !== DEFAULT_ELECTION) settleConflict(self, peer, election, term);
      }
      return undefined;
  }
  if (heard.isNews) takeStatus(self, peer, message.status);
  if (heard.leaderHint !== undefined) takeLeaderHint(self, heard.leaderHint);
  if (hasSay && message.answer !== undefined) hearAnswer(self, peer, from, message.answer, message.witness);
  if (message.kind === "ack" || message.request === undefined) return undefined;
  return takeRequest(self, message.request, { peer, from, nonce: message.nonce, status: message.status });
}

function hearAnswer(self: ElectionState, peer: Peer, from: Boot, answer: Answer, status?: RecordStatus): void {
  const complete = completeAnswer(self, peer, from, answer);
  if (complete !== undefined) takeAnswer(self, peer, from, complete, status);
}

function takeStatus(self: ElectionState, peer: Peer, status: Status): void {
  const record = recordOf(self, peer);
  if (status.voting && !record.voting) noteVoting(self, peer);
  record.voting = status.voting;
  if (mayClaim(self.membership, peer)) takeTerms(self, peer, status);
  noteVersion(self, peer, status.list);
  if (status.leading !== undefined) takeLeading(self, peer, status, status.leading.term);
}

function takeTerms(self: ElectionState, peer: Peer, { idle, highestTerm }: Status): void {
  if (idle) recordOf(self, peer).toldIdleAt = self.context.now;
  if (isAbsurd(self.lease, highestTerm)) return drop(self.context, "absurd-term");
  noteTerm(self.lease, DEFAULT_ELECTION, highestTerm);
  // With quorum "none", the other leader may have yielded before this one learned of it.
  const lead = leadIn(self);
  if (highestTerm !== lead?.term) overtake(self, lead, highestTerm);
}

function takeLeading(self: ElectionState, peer: Peer, status: Status, term: number): void {
  const { lease, context } = self;
  if (isAbsurd(lease, term)) return drop(context, "absurd-term");
  if (isVoteFor(stateIn(lease, DEFAULT_ELECTION), peer.boot, term)) self.isUndecided = false;
  const record = recordOf(self, peer);
  record.wasted = 0;
  if (leadIn(self) !== undefined && context.config.quorum !== "none") return;
  if (term > record.endedTerm) settleConflict(self, peer, DEFAULT_ELECTION, term);
  followLeader(self, peer, status);
}

/** Frees all votes for a process that has left. */
export function takeLeave(self: ElectionState, peer: Peer, from: Boot): void {
  keepVotes(self.lease, peer.address, from);
  endSupport(self.lease, from);
  if (peer.boot === from) recordOf(self, peer).awaitsAnswer = false;
  freeVote(self, from, DEFAULT_ELECTION, Infinity);
  forgetLeader(self, from, Infinity);
}

function freeVote(self: ElectionState, from: Boot, election: string, term: number): void {
  release(self.lease, from, election, term);
  const { deferred } = self;
  if (election === DEFAULT_ELECTION && deferred?.boot === from && deferred.claim.term <= term) {
    self.deferred = undefined;
  }
}

function takeRelease(self: ElectionState, peer: Peer, from: Boot, { terms }: Release): void {
  for (const released of terms) {
    const { election, term } = released;
    if (isAbsurd(self.lease, term)) {
      drop(self.context, "absurd-term");
      continue;
    }
    freeVote(self, from, election, term);
    noteEnd(self.lease, from, election, term);
    // A release from an earlier process at this address says nothing about the current one.
    if (peer.boot !== from) continue;
    if (election === DEFAULT_ELECTION) takeDefaultEnd(self, peer, released);
    else if (isTrusted(self.membership, peer)) takeNamedEnd(self, peer, released);
  }
}

function takeDefaultEnd(self: ElectionState, peer: Peer, { term, successor, unanswered }: ReleasedTerm): void {
  const { membership, context: { now, config } } = self;
  const record = recordOf(self, peer);
  if (term <= record.endedTerm && !namesSecond(self, term, successor)) return;
  record.endedTerm = term;
  if (unanswered) noteWaste(self, record);
  forgetLeader(self, peer.boot, term);
  if (!isTrusted(membership, peer)) return;
  overtake(self, leadIn(self), term);
  if (successor === undefined || self.leader !== undefined) return;
  const next = membership.byBoot.get(successor);
  if (config.preemptAfter !== undefined && next !== undefined && outranks(next, peer)) self.damping.offer(next);
  self.default.successor = { boot: successor, released: { term, boot: peer.boot }, until: now + config.interval };
}

/** Whether a repeated release names this member in place of a successor that has not stood. */
function namesSecond({ default: { successor }, lease, context }: ElectionState, term: number, named?: Boot): boolean {
  const isNew = named === context.config.boot && successor?.released.term === term && successor.boot !== named;
  return isNew && lease.terms.seen <= term;
}

function takeNamedEnd(self: ElectionState, { boot }: Peer, { election, term, successor, chosen }: ReleasedTerm): void {
  const { named, context: { now, config } } = self;
  noteReleased(self, boot, election, term);
  const participation = named.participations.get(election);
  if (participation === undefined || successor === undefined || named.leads.has(election)) return;
  participation.successor = { boot: successor, released: { term, boot }, until: now + config.interval, chosen };
  named.isDirty = true;
}
