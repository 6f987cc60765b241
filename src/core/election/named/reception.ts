/**
 * Handles incoming claims and releases for named elections.
 *
 * @module
 */

import type { Peer } from "../../membership/peer.ts";
import { isTrusted } from "../../membership/state.ts";
import type { Boot, Claim, ReleasedTerm, Vote } from "../../message/message.ts";
import type { ElectionState } from "../state.ts";
import { noteNamedTerm } from "../terms.ts";
import { makeWay } from "./bids.ts";
import { precedes } from "./rank.ts";
import { noteReleased } from "../announce/lists.ts";
import { ownRank } from "./standing.ts";

/**
 * Answers a claim by calling `vote`. A local candidate first yields to a claimant that outranks it or already leads.
 */
export function takeNamedClaim(self: ElectionState, peer: Peer, claim: Claim, vote: () => Vote): Vote {
  const { named, voting } = self;
  noteNamedTerm(self, claim.election, claim.term);
  const made = named.contests.get(claim.election)?.bid;
  if (made !== undefined && !made.elected) {
    const { id, weight, boot } = peer;
    const key = named.lists.get(boot)?.key;
    const prevails = claim.inOffice ||
      (key !== undefined && precedes(made.contest, { boot, key, id, weight }, ownRank(self)));
    // Yielding to a claim that is refused anyway would end both candidacies.
    const isWorthIt = claim.inOffice || claim.term > (voting.ballots.get(claim.election)?.promisedTerm ?? 0);
    if (prevails && isWorthIt) makeWay(self, made);
  }
  return vote();
}

/** Handles a released term. The release may name a successor that should claim immediately. */
export function takeNamedRelease(
  self: ElectionState,
  peer: Peer,
  { from, election, term, successor, chosen }: Omit<ReleasedTerm, "unanswered"> & { readonly from: Boot },
): void {
  const { named, membership, context: { now, config } } = self;
  if (peer.boot !== from || !isTrusted(membership, peer)) return;
  noteReleased(self, from, election, term);
  const contest = named.contests.get(election);
  if (contest === undefined || successor === undefined || named.leads.has(election)) return;
  contest.heir = { boot: successor, released: { term, boot: from }, until: now + config.interval, chosen };
  named.isDirty = true;
}
