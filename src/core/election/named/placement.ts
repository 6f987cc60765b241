/**
 * Decides where each shard belongs, from the election lists. Shards with the same candidates are divided evenly among
 * them. A shard is ranked like any other election while one of its candidates does not list it as a shard, as release
 * 0.1 never does: that member would move it back to the top rank.
 *
 * @module
 */

import type { Boot, ElectionName, ListEntry } from "../../message/message.ts";
import { scheduleRebalance } from "../announce/lists.ts";
import { mayLead } from "../eligibility.ts";
import type { ElectionState } from "../state.ts";
import { apportion } from "./apportion.ts";
import { ownRank, precedes, type Ranked, type Rival } from "./rank.ts";
import type { NamedParticipation } from "./state.ts";

/** The least time between two passes over all shards while the members stay the same, as a fraction of the interval. */
const BETWEEN_PASSES = 1 / 2;

/** A member that may lead, which can be this one. */
interface Member extends Ranked {
  readonly boot: Boot;
  readonly entries: ReadonlyMap<ElectionName, ListEntry>;
}

/** The shards that have the same candidates, with their owners. */
interface Group {
  readonly candidates: readonly Member[];
  readonly owners: Map<ElectionName, Member | undefined>;
}

/**
 * Brings the `target` of every shard up to date. Without `isExact`, targets that were computed a moment ago for the same
 * members will do, because the caller may run in every step.
 */
export function placeShards(self: ElectionState, others: readonly Rival[], isExact = false): void {
  const { named, named: { placement, participations }, context: { now, config } } = self;
  if (placement.shards.size === 0) return;
  const members = membersOf(self, others);
  const boots = members.map(({ boot }) => boot).join();
  const isDue = placement.isStale && (isExact || now >= placement.at + BETWEEN_PASSES * config.interval);
  if (!isDue && boots === placement.boots) return;
  placement.boots = boots;
  placement.at = now;
  placement.isStale = false;
  for (const shard of placement.shards) shard.target = undefined;
  const declined = new Map(members.map((member) => [member, countDeclined(member)]));
  const ranked = rankedByPeers(self);
  placeOnProbation(self, members, ranked);
  for (const { candidates, owners } of groupsOf(self, members, ranked)) {
    const moves = apportion(candidates, owners);
    for (const [shard, taker] of moves) {
      if (owners.get(shard) === undefined || declined.get(taker) === 0) continue;
      declined.set(taker, declined.get(taker)! - 1);
      moves.delete(shard);
    }
    for (const [shard, owner] of owners) participations.get(shard)!.target = (moves.get(shard) ?? owner)!.boot;
  }
  named.listChanges += 1;
  scheduleRebalance(self);
}

/**
 * Leaves a member on probation the shards that it owns, and gives it the one that it wants to try, as far as that keeps
 * the counts even. As a group of their own, those shards would be divided among all members.
 */
function placeOnProbation(self: ElectionState, members: readonly Member[], ranked: ReadonlySet<ElectionName>): void {
  const { participations, leads } = self.named;
  const onProbation = members.filter(isOnProbation);
  if (onProbation.length === 0) return;
  const counts = new Map(members.map((member) => [member.boot, countOwned(member)]));
  for (const { boot, entries } of onProbation) {
    const count = counts.get(boot)!;
    const poorer = members.filter((member) => counts.get(member.boot)! < count - 1);
    for (const { election, stands } of entries.values()) {
      const shard = stands && !ranked.has(election) ? participations.get(election) : undefined;
      if (shard?.isShard !== true || shard.target !== undefined) continue;
      if (poorer.some((member) => member.entries.get(election)?.stands)) continue;
      const owner = leads.get(election)?.boot;
      if (owner === undefined || owner === boot || (counts.get(owner) ?? Infinity) > count + 1) shard.target = boot;
    }
  }
}

/** Whether a member declines some shards, and wants at most one that it does not own. See `probation.ts`. */
function isOnProbation(member: Member): boolean {
  let wanted = 0;
  for (const { stands, term, isShard } of member.entries.values()) {
    if (isShard && stands && term === 0 && ++wanted > 1) return false;
  }
  return countDeclined(member) > 0;
}

function countOwned({ entries }: Member): number {
  let count = 0;
  for (const { term, isShard } of entries.values()) if (isShard && term > 0) count += 1;
  return count;
}

/**
 * Returns how many shards a member stands aside from. It gets no others in their place, or one whose work or mints all
 * fail would interrupt every shard in turn.
 */
function countDeclined({ entries }: Member): number {
  let count = 0;
  for (const { stands, isShard } of entries.values()) if (isShard && !stands) count += 1;
  return count;
}

function membersOf(self: ElectionState, others: readonly Rival[]): Member[] {
  const { named: { list, lists }, context: { config } } = self;
  const members: Member[] = others.map(({ peer: { boot }, ...rank }) => ({
    ...rank,
    boot,
    entries: lists.get(boot)!.entries,
  }));
  if (mayLead(self)) members.push({ ...ownRank(self), boot: config.boot, entries: list.entries });
  return members.sort((left, right) => left.id < right.id ? -1 : 1);
}

function groupsOf(self: ElectionState, members: readonly Member[], ranked: ReadonlySet<ElectionName>): Iterable<Group> {
  const { placement, leads } = self.named;
  const groups = new Map<string, Group>();
  for (const { election, target } of placement.shards) {
    if (target !== undefined || ranked.has(election)) continue;
    const candidates = members.filter(({ entries }) => entries.get(election)?.stands);
    if (candidates.length === 0) continue;
    const key = candidates.length === members.length ? "all" : candidates.map(({ boot }) => boot).join();
    if (!groups.has(key)) groups.set(key, { candidates, owners: new Map() });
    const { candidates: known, owners } = groups.get(key)!;
    const leader = leads.get(election)?.boot;
    owners.set(election, known.find(({ boot }) => boot === leader));
  }
  return groups.values();
}

/** Suspected peers count too, or each suspicion would switch between the two ways of placing a shard. */
function rankedByPeers({ named: { lists } }: ElectionState): Set<ElectionName> {
  const ranked = new Set<ElectionName>();
  for (const { entries } of lists.values()) {
    for (const { election, isShard } of entries.values()) if (!isShard) ranked.add(election);
  }
  return ranked;
}

/**
 * Returns the candidate that should take over a placed shard: the one where it belongs if this member may not lead any
 * more, and otherwise the one with the fewest shards.
 */
export function successorFor(
  self: ElectionState,
  shard: NamedParticipation,
  able: readonly Rival[],
): Rival | undefined {
  const placed = mayLead(self) ? undefined : able.find(({ peer }) => peer.boot === shard.target);
  if (placed !== undefined || able.length <= 1) return placed ?? able[0];
  const counts = countShards(self);
  return able.reduce((best, next) => {
    const more = (counts.get(next.peer.boot) ?? 0) - (counts.get(best.peer.boot) ?? 0);
    return more < 0 || (more === 0 && precedes(shard, next, best)) ? next : best;
  });
}

/** Counts a shard for its successor before that one has announced it. */
export function noteSuccessor({ named: { placement: { counts } } }: ElectionState, successor: Boot): void {
  counts.set(successor, (counts.get(successor) ?? 0) + 1);
}

/** Returns how many shards each peer owns. A run of hand-overs counts them only once. */
function countShards(
  { named: { placement, leads, lists }, context: { now, config } }: ElectionState,
): Map<Boot, number> {
  const { counts } = placement;
  if (now < placement.countedAt + config.interval) return counts;
  placement.countedAt = now;
  counts.clear();
  for (const [election, { boot }] of leads) {
    if (lists.get(boot)?.entries.get(election)?.isShard) counts.set(boot, (counts.get(boot) ?? 0) + 1);
  }
  return counts;
}
