/**
 * Slows the hand-overs of a member that yields (`yielding.ts`) to peers that cannot keep the lead, as behind a lossy
 * link to the voters. Each such try leaves the election vacant for a while.
 *
 * The lead _comes back_ when this member wins although it yields, or has handed over to a peer that has yet to prove
 * itself. Each comeback quadruples the wait before the next hand-over, and a lead in which the peer's work has run
 * starts the count again. It is no comeback if a peer with the work names this member as its successor. That peer has a
 * backoff of its own if its work has failed.
 *
 * @module
 */

import type { Candidacy } from "../lease/mod.ts";
import type { Peer } from "../membership/peer.ts";
import { type Boot, DEFAULT_ELECTION } from "../message/message.ts";
import type { Comebacks, Participation } from "./participation.ts";
import { stakeOf } from "./stakes.ts";
import type { ElectionState } from "./state.ts";

/** Timeouts in office by which a peer proves that it can keep the lead. */
const PROVING_TIMEOUTS = 3;
/** The longest wait of a listed member, in timeouts. It is limited because the work runs nowhere meanwhile. */
const MAX_WAIT_TIMEOUTS = 64;
/** Timeouts for which a new member keeps its leads although discovery does not list it. The list may just be late. */
const TIME_TO_LIST = 10;

/**
 * Returns the time from which this member hands over a lead that it yields to the peer. An unlisted leader's work runs,
 * so it also waits for `provenAt`, when the peer will have proved its health.
 */
export function handsOverFrom(
  self: ElectionState,
  { comebacks }: Participation,
  { aliveSince }: Peer,
  provenAt: number,
): number {
  const { lease, membership, context: { config: { timeout } } } = self;
  const { count = 0, wonAt = -Infinity } = comebacks ?? {};
  if (!membership.listing.isUnlisted) {
    // A new member may be unable to stand for a timeout.
    return Math.max(aliveSince + timeout, wonAt + Math.min(4 ** count, MAX_WAIT_TIMEOUTS) * timeout);
  }
  if (membership.voterList.isStale) return Infinity;
  return Math.max(provenAt, lease.startedAt + TIME_TO_LIST * timeout, wonAt + 4 ** count * timeout);
}

/** Notes that this member hands over to the member with the id `to`, which goes before it. */
export function noteYielded({ membership }: ElectionState, { comebacks }: Participation, to: string | undefined): void {
  const peer = to === undefined ? undefined : membership.byId.get(to);
  if (comebacks === undefined || peer === undefined) return;
  comebacks.peer = peer.boot;
  comebacks.isOnTrial = true;
}

/** Counts a win of this member if it is a comeback. */
export function noteWin(self: ElectionState, participation: Participation, { succeeds }: Candidacy): void {
  const { election, stakes, comebacks, yields } = participation;
  // A peer behind a lossy link is in doubt half of the time, so `yields` alone would miss most comebacks.
  if (comebacks === undefined || !(yields || comebacks.isOnTrial)) return;
  // A peer that gives the lead up because its work is done no longer shows a stake.
  const giver = succeeds?.boot;
  const isGiven = giver !== undefined && (giver === comebacks.peer || stakeOf(self, giver, election) > stakes.own);
  if (isGiven) comebacks.count = 0;
  else if (giver === undefined || comebacks.isOnTrial) comebacks.count += 1;
  comebacks.wonAt = self.context.now;
  comebacks.isOnTrial = false;
}

/**
 * Starts the count again once a peer has led, or another process has replaced the one that could not lead.
 * `peer` goes before this member, and is the leader if the leader does.
 */
export function reviewComebacks(self: ElectionState, participation: Participation, peer: Peer | undefined): void {
  const { membership: { byBoot, listing }, context: { now, config } } = self;
  if (peer !== undefined && (participation.comebacks === undefined || !byBoot.has(participation.comebacks.peer))) {
    participation.comebacks = newComebacks(peer.boot);
  }
  const { comebacks } = participation;
  if (comebacks === undefined) return;
  const leads = peer !== undefined && peer.boot === leaderBoot(self, participation);
  comebacks.ledSince = leads ? comebacks.ledSince ?? now : undefined;
  if (!leads) return;
  comebacks.peer = peer.boot;
  const isProved = now - comebacks.ledSince! >= PROVING_TIMEOUTS * config.timeout;
  if (isProved) comebacks.isOnTrial = false;
  // An unlisted member has the work itself, so a short lead of the peer has only interrupted it.
  if (isProved || !listing.isUnlisted) comebacks.count = 0;
}

/** Returns the process that is known to lead the election. */
export function leaderBoot(self: ElectionState, { election }: Participation): Boot | undefined {
  return (election === DEFAULT_ELECTION ? self.leader : self.named.leads.get(election))?.boot;
}

function newComebacks(peer: Boot): Comebacks {
  return { peer, count: 0, wonAt: -Infinity, isOnTrial: false, ledSince: undefined };
}
