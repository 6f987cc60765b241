/**
 * Saving votes and terms, and restoring them after a restart.
 *
 * A new vote is saved before anybody learns of it. The end of a vote is saved with the next heartbeat: restoring an
 * extra vote only delays an election. Prolonging a vote saves nothing, because a restored vote holds for a whole
 * timeout.
 *
 * A member's vote for itself is saved only once it has won. A candidacy that has not won ends with its process, and its
 * term may come from a clock that is years ahead.
 *
 * @module
 */

import { hashOf } from "../membership/electorate.ts";
import { electorateSize } from "../membership/state.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../message/message.ts";
import type { SavedState, SavedVote, Storage } from "../saved_state.ts";
import type { Holder } from "./ballot.ts";
import { leadIn } from "./named/bids.ts";
import { type Durability, type ElectionState, isQuarantined, quorum } from "./state.ts";
import { forceEnds, isInForce, restoreSupport } from "./support.ts";
import { restoreVote } from "./voter.ts";

/** Makes a new member durable. It stays in quarantine until {@linkcode restoreVotes} ends that. */
export function loadState(self: ElectionState, { saved }: Storage): void {
  const { voting, context: { config, now } } = self;
  const term = saved?.term ?? 0;
  self.durability = {
    ...{ term, restorable: undefined, saved, before: undefined, holders: [] },
    ...{ isStale: true, isUrgent: false, isFailing: false },
  };
  if (saved === undefined) return;
  self.seenTerm = term;
  voting.forgottenTerm = term;
  const promised = saved.votes.length > 0 ? saved.timeout : 0;
  voting.quarantineUntil = Math.max(voting.quarantineUntil, now + promised, now + saved.quarantine);
  // Granting a vote again under a shorter timeout would cut the old promise short.
  if (saved.quarantine === 0 && promised <= config.timeout) self.durability.restorable = saved;
}

/** Replaces the quarantine by the saved votes, as soon as the voters are known to be the same as before. */
export function restoreVotes(self: ElectionState): void {
  const { durability } = self;
  if (durability?.restorable === undefined || !isQuarantined(self)) return;
  const { electorate, votes, timeout } = durability.restorable;
  if (electorate !== electorateFingerprint(self)) return;
  durability.restorable = undefined;
  self.voting.quarantineUntil = self.context.now;
  for (const [election, term, boot] of votes) {
    restoreVote(self, election, restoreSupport(self, boot, self.startedAt + timeout), term);
  }
}

/** Puts a `save` before all other effects of this step if they depend on it, or if `mayCatchUp` and anything has changed. */
export function saveState(self: ElectionState, mayCatchUp: boolean): void {
  const { durability, context: { effects } } = self;
  if (durability === undefined) return;
  // The member has granted nothing yet, so the state that it loaded is still current.
  if (durability.restorable !== undefined && isQuarantined(self)) return;
  for (const effect of effects) {
    if (effect.kind !== "elected") continue;
    durability.term = Math.max(durability.term, effect.token);
    durability.isUrgent = true;
  }
  if (durability.isUrgent || (mayCatchUp && hasChanged(self, durability))) {
    effects.unshift({ kind: "save", state: takeSnapshot(self, durability) });
  }
}

/** Records the outcome of a save. Returns whether it differs from that of the save before. */
export function noteSave({ durability }: ElectionState, isSaved: boolean): boolean {
  if (durability === undefined || durability.isFailing === !isSaved) return false;
  durability.isFailing = !isSaved;
  return true;
}

function hasChanged(self: ElectionState, { isStale, isFailing, saved, holders }: Durability): boolean {
  if (isStale || isFailing || saved?.electorate !== electorateFingerprint(self)) return true;
  return (saved.quarantine > 0 && !isQuarantined(self)) || holders.some((each) => forceEnds(self, each) === -Infinity);
}

function takeSnapshot(self: ElectionState, durability: Durability): SavedState {
  const { voting, context: { config, now } } = self;
  const votes: SavedVote[] = [];
  const holders = new Set<Holder>();
  for (const [election, ballot] of voting.ballots) {
    const { holder, term } = ballot;
    if (holder === undefined || !isInForce(self, ballot)) continue;
    if (holder.boot === config.boot && !hasWon(self, election)) continue;
    votes.push([election, term, holder.boot]);
    holders.add(holder);
  }
  durability.holders = [...holders];
  durability.isStale = durability.isUrgent = false;
  durability.before = durability.saved;
  return durability.saved = {
    term: durability.term,
    votes,
    timeout: config.timeout,
    quarantine: Math.max(0, voting.quarantineUntil - now),
    electorate: electorateFingerprint(self),
  };
}

function hasWon(self: ElectionState, election: ElectionName): boolean {
  return election === DEFAULT_ELECTION ? self.candidacy?.elected === true : leadIn(self, election) !== undefined;
}

/** Includes voters that are leaving: a restart forgets that they still count. */
function electorateFingerprint(self: ElectionState): string {
  const { membership, context: { config } } = self;
  const addresses = membership.voters.items.map(({ address }) => address);
  if (membership.electorate.votes) addresses.push(config.address);
  return `${quorum(self).all} of ${electorateSize(membership).all}, ${hashOf(addresses.sort().join())}`;
}
