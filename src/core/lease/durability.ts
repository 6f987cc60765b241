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
 * After a voter's restart, a leader must collect its votes again before the lease ends. That takes a round trip for
 * about every 700 leads.
 *
 * @module
 */

import type { SavedState, SavedVote, Storage } from "../saved_state.ts";
import type { Fact } from "../util/access.ts";
import { restoreVote } from "./acceptor.ts";
import { type Durability, type Holder, isQuarantined, type LeaseState } from "./state.ts";
import { forceEnds, isInForce, restoreSupport } from "./support.ts";

/** Makes a new member durable. It stays in quarantine until {@linkcode restoreVotes} ends that. */
export function loadState(self: LeaseState, { saved }: Fact<Storage>): void {
  const { acceptor, context: { config, now } } = self;
  const term = saved?.term ?? 0;
  self.durability = {
    term,
    restorable: undefined,
    saved,
    before: undefined,
    holders: [],
    isStale: true,
    isUrgent: false,
    isFailing: false,
  };
  if (saved === undefined) return;
  self.terms.seen = term;
  acceptor.forgottenTerm = term;
  const promised = saved.votes.length > 0 ? saved.timeout : 0;
  acceptor.quarantineUntil = Math.max(acceptor.quarantineUntil, now + promised, now + saved.quarantine);
  // Granting a vote again under a shorter timeout would cut the old promise short.
  if (saved.quarantine === 0 && promised <= config.timeout) self.durability.restorable = saved;
}

/** Replaces the quarantine by the saved votes, as soon as the voters are known to be the same as before. */
export function restoreVotes(self: LeaseState): void {
  const { durability } = self;
  if (durability?.restorable === undefined || !isQuarantined(self)) return;
  const { electorate, votes, timeout } = durability.restorable;
  if (electorate !== self.context.voters.set.fingerprint) return;
  durability.restorable = undefined;
  self.acceptor.quarantineUntil = self.context.now;
  for (const [election, term, boot] of votes) {
    restoreVote(self, election, restoreSupport(self, boot, self.startedAt + timeout), term);
  }
}

/**
 * Puts a `save` before all other effects of this step if they depend on it, or if `mayCatchUp` is set and anything has
 * changed.
 */
export function saveState(self: LeaseState, mayCatchUp: boolean): void {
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
export function noteSave({ durability }: LeaseState, isSaved: Fact<boolean>): boolean {
  if (durability === undefined || durability.isFailing === !isSaved) return false;
  durability.isFailing = !isSaved;
  return true;
}

function hasChanged(self: LeaseState, { isStale, isFailing, saved, holders }: Durability): boolean {
  if (isStale || isFailing || saved?.electorate !== self.context.voters.set.fingerprint) return true;
  return (saved.quarantine > 0 && !isQuarantined(self)) || holders.some((each) => forceEnds(self, each) === -Infinity);
}

function takeSnapshot(self: LeaseState, durability: Durability): SavedState {
  const { acceptor, context: { config, now } } = self;
  const votes: SavedVote[] = [];
  const holders = new Set<Holder>();
  for (const [election, state] of acceptor.states) {
    const { holder, term } = state;
    if (holder === undefined || !isInForce(self, state)) continue;
    if (holder.boot === config.boot && self.proposer.candidacies.get(election)?.elected !== true) continue;
    votes.push([election, term, holder.boot]);
    holders.add(holder);
  }
  durability.holders = [...holders];
  durability.isStale = durability.isUrgent = false;
  durability.before = durability.saved;
  durability.saved = {
    term: durability.term,
    votes,
    timeout: config.timeout,
    quarantine: Math.max(0, acceptor.quarantineUntil - now),
    electorate: self.context.voters.set.fingerprint,
  };
  return durability.saved;
}
