/**
 * Takes back what a step has promised or won, because its state did not reach the disk. Nobody has learned of it yet.
 *
 * A new vote stays in its ballot, where it can only delay an election. The member answers no claim until a later save
 * has succeeded, and that one includes the vote.
 *
 * @module
 */

import type { Effect } from "../effect.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../message/message.ts";
import { isVoteFor } from "./ballot.ts";
import { standDown } from "./commands.ts";
import type { ElectionState } from "./state.ts";
import { ballotOf } from "./voter.ts";

/** Terms by election. */
type Terms = Map<ElectionName, number>;

/** Ends all candidacies and the leads that depend on the failed save, and rewrites the effects of its step. */
export function retractStep(self: ElectionState): void {
  const { effects, pool } = self.context;
  const won: Terms = new Map();
  for (const effect of effects) if (effect.kind === "elected") won.set(electionOf(effect), effect.token);
  const leads = leadsOf(self);
  const ended: Terms = new Map([...withUnsavedVote(self, leads), ...won]);
  // To peers these are lost datagrams.
  rewrite(effects, (effect) => effect.kind === "send" ? undefined : effect);
  pool.reset();
  standDown(self, "lease-expired", [...leads.keys()].filter((election) => !ended.has(election)));
  rewrite(effects, (effect) => isNewsOf(effect, won) ? undefined : withoutLead(effect, ended));
}

function leadsOf({ candidacy, named }: ElectionState): Terms {
  const elected = [...candidacy === undefined ? [] : [candidacy], ...named.bids].filter(({ elected }) => elected);
  return new Map(elected.map(({ election, term }) => [election, term]));
}

/** Returns the leads in which this member has voted for itself only now. Their leases may count that vote. */
function withUnsavedVote(self: ElectionState, leads: Terms): Terms {
  const { boot } = self.context.config;
  const saved: Terms = new Map();
  for (const [election, term, holder] of self.durability?.before?.votes ?? []) {
    if (holder === boot) saved.set(election, term);
  }
  return new Map([...leads].filter(([election, term]) => {
    const ballot = ballotOf(self, election);
    return ballot !== undefined && isVoteFor(ballot, boot, term) && saved.get(election) !== term;
  }));
}

/** Whether the effect announces the beginning or the end of one of these leads. */
function isNewsOf(effect: Effect, leads: Terms): boolean {
  if (effect.kind === "elected" || effect.kind === "resigned") return leads.get(electionOf(effect)) === effect.token;
  return effect.kind === "leader" && effect.leader !== undefined &&
    leads.get(electionOf(effect)) === effect.leader.token;
}

/** Clears a view of one of these leads in its place, because other threads read the view between two effects. */
function withoutLead(effect: Effect, leads: Terms): Effect {
  if (effect.kind === "view" && leads.get(DEFAULT_ELECTION) === effect.term) {
    return { ...effect, leading: false, deadline: -Infinity, wallDeadline: -Infinity };
  }
  if (effect.kind === "lead" && leads.get(effect.election) === effect.term) {
    return { ...effect, leading: false, slot: 0, generation: 0 };
  }
  return effect;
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
