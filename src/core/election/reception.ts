/**
 * Handles the election data in a packet. Runs only for verified peers, and at most once per packet.
 *
 * @module
 */

import { drop } from "../drop.ts";
import { votersApart } from "../membership/electorate.ts";
import { isDelisted } from "../membership/listing.ts";
import type { Peer } from "../membership/peer.ts";
import { nameOf } from "../membership/peer.ts";
import { type Heard, isTrusted } from "../membership/state.ts";
import { NO_VOTES } from "../message/blank.ts";
import {
  type Answer,
  type Boot,
  type Claim,
  DEFAULT_ELECTION,
  type Release,
  type ReleasedTerm,
  type Request,
  type Status,
  type Vote,
} from "../message/message.ts";
import { isVoteFor } from "./ballot.ts";
import { advanceLead, keepVote, leaveOffice, stepBack, takeAnswer } from "./candidate.ts";
import { completeAnswer, noteVoting } from "./changeover.ts";
import { followLeader, forgetLeader, isAbsurd, takeLeaderHint } from "./announce/leader.ts";
import { settleDuels } from "./named/duel.ts";
import { keepVotes } from "./named/leases.ts";
import { takeNamedClaim, takeNamedRelease } from "./named/reception.ts";
import { answerListRequest, noteVersion, takeList } from "./announce/lists.ts";
import { outranks } from "./rank.ts";
import { remindHolders } from "./reminders.ts";
import { type ElectionState, recordOf, type Support } from "./state.ts";
import { answerWith, endSupport, newSupport, support } from "./support.ts";
import { answerTo, deferClaim, noteEnd, noteWaste, obstacleFor, release, tellTimeout, vote } from "./voter.ts";

/** Handles a received message. Returns an answer if the message requests one. */
export function respond(self: ElectionState, heard: Heard): Answer | undefined {
  const { peer, from, message } = heard;
  // A stranger can only follow. Refuse its requests, and ignore its votes, releases and leaves.
  const hasSay = peer.wasConfigured || isTrusted(self.membership, peer);
  if (!hasSay && (message.kind === "release" || message.kind === "leave" || message.kind === "votes")) return undefined;
  switch (message.kind) {
    case "release":
      takeRelease(self, peer, from, message);
      return undefined;
    case "leave":
      keepVote(self, peer, from);
      keepVotes(self, peer.address, from);
      endSupport(self, from);
      release(self, from, DEFAULT_ELECTION, Infinity);
      forgetLeader(self, from, Infinity);
      return undefined;
    case "claims":
      return takeRequest(self, message.request, { peer, from, nonce: 0, status: undefined });
    case "votes":
      hearAnswer(self, peer, from, message.answer);
      return undefined;
    case "list-request":
      answerListRequest(self, peer, message.known);
      return undefined;
    case "list":
      takeList(self, peer, message);
      settleDuels(self, peer, message.entries);
      return undefined;
  }
  if (heard.isNews) takeStatus(self, peer, message.status);
  if (heard.leaderHint !== undefined) takeLeaderHint(self, heard.leaderHint);
  if (hasSay && message.answer !== undefined) hearAnswer(self, peer, from, message.answer);
  if (message.kind === "ack" || message.request === undefined) return undefined;
  return takeRequest(self, message.request, { peer, from, nonce: message.nonce, status: message.status });
}

function hearAnswer(self: ElectionState, peer: Peer, from: Boot, answer: Answer): void {
  const complete = completeAnswer(self, peer, from, answer);
  if (complete !== undefined) takeAnswer(self, peer, from, complete);
}

function takeStatus(self: ElectionState, peer: Peer, status: Status): void {
  const record = recordOf(self, peer);
  if (status.voting && !record.voting) noteVoting(self, peer);
  record.voting = status.voting;
  if (peer.configured) takeTerms(self, peer, status);
  noteVersion(self, peer, status.list);
  if (status.leading !== undefined) takeLeading(self, peer, status, status.leading);
}

function takeTerms(self: ElectionState, peer: Peer, status: Status): void {
  if (status.idle) recordOf(self, peer).toldIdleAt = self.context.now;
  if (isAbsurd(self, status.highestTerm)) return drop(self.context, "absurd-term");
  self.seenTerm = Math.max(self.seenTerm, status.highestTerm);
  // With quorum "none", the other leader may have yielded before this one learned of it.
  if (self.context.config.quorum === "none" && status.highestTerm > (self.candidacy?.term ?? Infinity)) {
    advanceLead(self, status.highestTerm);
  }
}

function takeLeading(self: ElectionState, peer: Peer, status: Status, { term }: NonNullable<Status["leading"]>): void {
  const { candidacy, membership, ballot, voting, context: { config } } = self;
  if (isAbsurd(self, term)) return drop(self.context, "absurd-term");
  if (isVoteFor(ballot, peer.boot, term)) voting.isUndecided = false;
  recordOf(self, peer).wasted = 0;
  const leads = candidacy?.elected === true;
  if (leads && config.quorum !== "none") return;
  if (leads && isTrusted(membership, peer) && term > recordOf(self, peer).endedTerm) {
    if (outranks(peer, config)) leaveOffice(self, "outweighed", undefined);
    else advanceLead(self, term);
  }
  followLeader(self, peer, status);
}

interface Asked {
  readonly peer: Peer;
  readonly from: Boot;
  readonly nonce: number;
  /** Undefined if the request only claims votes in named elections. */
  readonly status: Status | undefined;
}

/** The empty support used to answer a refused request. */
const NO_SUPPORT = newSupport();

const NO_CLAIM: Claim = { election: DEFAULT_ELECTION, term: 0, succeeds: undefined, inOffice: false };

/** Handles a request. Duplicate and superseded requests get no answer. */
function takeRequest(self: ElectionState, request: Request, asked: Asked): Answer | undefined {
  const { peer, from } = asked;
  const { claims, lease } = request;
  if (self.context.config.quorum === "none") return undefined;
  const obstacle = obstacleFor(self, peer, request);
  if (obstacle === "longer-lease") tellTimeout(self, peer, "longer-timeout", lease);
  if (obstacle !== undefined) {
    // A leader that only renews has to learn this voter's timeout, too.
    const refused = obstacle === "longer-lease" && claims.length === 0 ? [NO_CLAIM] : claims;
    return answerWith(self, NO_SUPPORT, refused.map((claim) => answerTo(self, claim, obstacle)));
  }
  const known = support(self, from, request);
  if (known === undefined) return undefined;
  const votes = claims.length === 0 ? NO_VOTES : claims.map((claim) => takeClaim(self, known, claim, asked));
  if (votes.length > 0) {
    remindHolders(
      self,
      votes.flatMap(({ election, refusal }) => refusal === "held" ? election : []),
    );
  }
  known.owesAnswer = !request.urgent;
  return answerWith(self, known, votes);
}

function takeClaim(self: ElectionState, known: Support, claim: Claim, { peer, from, nonce, status }: Asked): Vote {
  const { candidacy, context: { config } } = self;
  if (isAbsurd(self, claim.term)) return refuseFuture(self, peer, claim);
  if (!claim.inOffice && isDelisted(self.membership, peer)) return answerTo(self, claim, "not-a-voter");
  if (!claim.inOffice && votersApart(self.membership, peer) > 1) return refuseOtherVoters(self, peer, claim);
  if (status === undefined || claim.election !== DEFAULT_ELECTION) {
    return takeNamedClaim(self, peer, claim, () => vote(self, peer, from, known, claim));
  }
  self.seenTerm = Math.max(self.seenTerm, claim.term);
  const prevails = status.leading !== undefined || outranks(status, config);
  // Yielding to a claim that is refused anyway would end both candidacies.
  const isWorthIt = claim.inOffice || claim.term > self.ballot.promisedTerm;
  if (candidacy?.elected === false && prevails && isWorthIt) stepBack(self);
  const answer = vote(self, peer, from, known, claim);
  if (answer.refusal === "held" || answer.refusal === "quarantined") deferClaim(self, peer, from, claim, nonce);
  return answer;
}

/**
 * Refuses a term from the future. The candidate's clock is far ahead or this member's is far behind, and both sides
 * learn of it.
 */
function refuseFuture(self: ElectionState, peer: Peer, claim: Claim): Vote {
  const { context: { effects, wall } } = self;
  drop(self.context, "absurd-term");
  effects.push({ kind: "mismatch", what: "clock-ahead", member: nameOf(peer), value: claim.term - wall });
  return answerTo(self, claim, "future-term");
}

/** Majorities of two lists need not share a voter if the lists differ by more than one. */
function refuseOtherVoters(self: ElectionState, peer: Peer, claim: Claim): Vote {
  const value = votersApart(self.membership, peer);
  self.context.effects.push({ kind: "mismatch", what: "other-voters", member: nameOf(peer), value });
  return answerTo(self, claim, "not-a-voter");
}

function takeRelease(self: ElectionState, peer: Peer, from: Boot, { terms }: Release): void {
  for (const released of terms) takeReleased(self, peer, from, released);
}

function takeReleased(
  self: ElectionState,
  peer: Peer,
  from: Boot,
  { election, term, successor, unanswered, chosen }: ReleasedTerm,
): void {
  const { membership, context: { now, config } } = self;
  if (isAbsurd(self, term)) return drop(self.context, "absurd-term");
  release(self, from, election, term);
  noteEnd(self, from, election, term);
  if (election !== DEFAULT_ELECTION) {
    return takeNamedRelease(self, peer, { from, election, term, successor, chosen });
  }
  // A release from an earlier process at this address does not apply to the current one.
  const record = recordOf(self, peer);
  if (peer.boot !== from || (term <= record.endedTerm && !namesSecond(self, term, successor))) return;
  record.endedTerm = term;
  if (unanswered) noteWaste(self, record);
  forgetLeader(self, from, term);
  const trusted = isTrusted(membership, peer);
  if (config.quorum === "none" && trusted) advanceLead(self, term);
  if (successor === undefined || self.leader !== undefined || !trusted) return;
  const heir = membership.byBoot.get(successor);
  if (config.preemptAfter !== undefined && heir !== undefined && outranks(heir, peer)) self.offices.offer(heir);
  self.successor = { boot: successor, released: { term, boot: from }, until: now + config.interval };
}

/** Whether a repeated release names this member in place of a successor that has not stood. */
function namesSecond({ successor, seenTerm, context: { config } }: ElectionState, term: number, named?: Boot): boolean {
  return named === config.boot && successor?.released.term === term && successor.boot !== named && seenTerm <= term;
}
