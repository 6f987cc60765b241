/**
 * Takes back what a step has promised or won, because its state did not reach the disk. Nobody has learned of it yet.
 *
 * A new vote stays with its holder, where it can only delay an election. The member answers no claim until a later save
 * has succeeded, and that one includes the vote.
 *
 * @module
 */

import type { Effect } from "../effect.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../message/message.ts";
import { isVoteFor, stateIn } from "./acceptor.ts";
import { abort } from "./candidacy.ts";
import type { LeaseState } from "./state.ts";

/** Terms by election. */
type Terms = Map<ElectionName, number>;

/** Ends all candidacies and the leads that depend on the failed save, and rewrites the effects of its step. */
export function retractStep(self: LeaseState): void {
  const { effects, pool } = self.context;
  const won: Terms = new Map();
  for (const effect of effects) if (effect.kind === "elected") won.set(electionOf(effect), effect.token);
  const ended: Terms = new Map([...withUnsavedVote(self), ...won]);
  // Drop every message of the step. To the peers that is the same as lost datagrams.
  rewrite(effects, (effect) => effect.kind === "send" ? undefined : effect);
  pool.reset();
  for (const each of [...self.proposer.candidacies.values()]) {
    if (!each.elected || ended.has(each.election)) abort(self, each, "lease-expired");
  }
  rewrite(effects, (effect) => isNewsOf(effect, won) ? undefined : withoutLead(effect, ended));
}

/** Returns the leads in which this member's vote for itself is not yet on disk. Their leases may count that vote. */
function withUnsavedVote(self: LeaseState): [ElectionName, number][] {
  const { boot } = self.context.config;
  const own = self.durability?.before?.votes.filter(([, , holder]) => holder === boot) ?? [];
  const saved: Terms = new Map(own.map(([election, term]) => [election, term]));
  return [...self.proposer.candidacies.values()].filter(({ election, term, elected }) =>
    elected && isVoteFor(stateIn(self, election), boot, term) && saved.get(election) !== term
  ).map(({ election, term }) => [election, term]);
}

/** Whether the effect announces the beginning or the end of one of these leads. */
function isNewsOf(effect: Effect, leads: Terms): boolean {
  if (effect.kind === "elected" || effect.kind === "resigned") return leads.get(electionOf(effect)) === effect.token;
  return effect.kind === "leader" && effect.leader !== undefined &&
    leads.get(electionOf(effect)) === effect.leader.token;
}

/**
 * Turns an effect that would show one of these leads to `isLeader()` into one that shows no lead. Clearing the lead in
 * a later effect would not do, because other threads call `isLeader()` between two effects.
 */
function withoutLead(effect: Effect, leads: Terms): Effect {
  const isEnded = effect.kind === "lead" && leads.get(electionOf(effect)) === effect.term;
  return isEnded ? { ...effect, leading: false, slot: 0, generation: 0 } : effect;
}

function electionOf({ election = DEFAULT_ELECTION }: { readonly election?: ElectionName }): ElectionName {
  return election;
}

/** Replaces each effect in place, and removes those that `change` maps to undefined. */
function rewrite(effects: Effect[], change: (effect: Effect) => Effect | undefined): void {
  for (const effect of effects.splice(0)) {
    const changed = change(effect);
    if (changed !== undefined) effects.push(changed);
  }
}
