/**
 * Decides when to stand in a named election. The member of rank r waits r intervals, so the top-ranked member wins
 * uncontested.
 *
 * @module
 */

import type { Peer } from "../../membership/peer.ts";
import { isMeshed, isTrusted } from "../../membership/state.ts";
import { nextRandom } from "../../util/random.ts";
import { mayLead } from "../eligibility.ts";
import { LAST_RESORT, turnOf } from "../patience.ts";
import { endNamedBackoffs } from "../recovery.ts";
import { healthyPeers, isReady, isSearchDue, reachesQuorum, waitOf } from "../standing.ts";
import { type ElectionState, isWithholding } from "../state.ts";
import { forceEnds } from "../support.ts";
import { bid, endExhausted, recount } from "./bids.ts";
import { precedes, type Ranked } from "./rank.ts";
import { forgetGone, keyOf, noteRankChange, updateEntry } from "../announce/lists.ts";
import type { Contest } from "./state.ts";

/** Intervals that a new member is given to report which elections it stands in. */
const INTRODUCTION = 3;

/** An eligible peer and the inputs to its rank. */
export type Rival = Ranked & { readonly peer: Peer };

/** Stands in vacant elections once all higher-ranked members have had their chance. */
export function considerNamed(self: ElectionState): void {
  const { named, membership, context: { now, config } } = self;
  if (membership.changes !== named.seenChanges) {
    named.seenChanges = membership.changes;
    forgetGone(self);
    recount(self);
    noteRankChange(self);
  }
  if (membership.rankChanges !== named.seenRankChanges) {
    named.seenRankChanges = membership.rankChanges;
    noteRankChange(self);
  }
  if (!named.isDirty && now < named.dueAt) return;
  named.isDirty = false;
  named.dueAt = Infinity;
  endExhausted(self);
  returnFromRetirement(self);
  noteReadiness(self);
  if (named.readySince === undefined) {
    if (named.open.size > 0) named.dueAt = Math.min(named.dueAt, now + config.interval);
  } else if (named.open.size > 0) standWhereDue(self, named.readySince);
  if (named.candidates > 0) named.dueAt = Math.min(named.dueAt, now + config.interval);
}

/**
 * Whether this member must ping the voters so that it can stand in a vacant election. In a large cluster it rarely meets
 * a quorum by chance.
 */
export function seeksQuorum(self: ElectionState): boolean {
  const { named: { open }, membership, context: { now } } = self;
  if (open.size === 0 || isMeshed(membership) || !mayLead(self)) return false;
  const others = rankedRivals(self);
  return [...open].some((contest) =>
    isSearchDue(self, rankIn(self, contest, others), contest.lot, now - (contest.openSince ?? now))
  );
}

/**
 * Resets the backoff if this member could not stand for a full timeout. Earlier failures say nothing about its current
 * links.
 */
function noteReadiness(self: ElectionState): void {
  const { named, context: { now, config } } = self;
  if (!mayStand(self)) {
    named.readySince = undefined;
    named.notReadySince ??= now;
    return;
  }
  named.readySince ??= now;
  const wasOut = named.notReadySince !== undefined && now - named.notReadySince >= config.timeout;
  named.notReadySince = undefined;
  if (wasOut) endNamedBackoffs(self);
}

/**
 * Stands in the elections that are due, starting with those in which this member ranks first. When many are vacant at
 * once, these use up each member's candidacy limit. Competing for the same elections would only split the votes.
 */
function standWhereDue(self: ElectionState, readySince: number): void {
  const { named, context: { now } } = self;
  const others = rankedRivals(self);
  const heardFrom = introducedBy(self);
  const later: Contest[] = [];
  for (const contest of [...named.open]) {
    const at = Math.max(standingAt(self, contest, others, readySince), heardFrom);
    if (now < at) named.dueAt = Math.min(named.dueAt, at);
    else if (contest.rank.before > 0) later.push(contest);
    // Each win frees a slot and triggers another pass.
    else if (named.candidates < named.window) stand(self, contest);
    else return;
  }
  for (const contest of later.slice(0, Math.max(0, named.window - named.candidates))) stand(self, contest);
}

function stand(self: ElectionState, contest: Contest): void {
  bid(self, contest, isHeir(self, contest) ? contest.heir : undefined);
}

function standingAt(self: ElectionState, contest: Contest, others: readonly Rival[], readySince: number): number {
  const { context: { now, config }, voting } = self;
  const { heir, openSince = now, notBefore, election } = contest;
  const isHeirKnown = heir !== undefined && now < heir.until;
  if (isHeirKnown && heir.boot === config.boot) return Math.max(openSince, contest.retiredUntil);
  const before = rankIn(self, contest, others);
  const rank = isHeirKnown && self.membership.byBoot.has(heir.boot) ? Math.max(before, 1) : before;
  // Wait while a peer holds this member's vote. Standing would obstruct candidates that have their own.
  const ballot = voting.ballots.get(election);
  const freeAt = ballot?.holder?.boot === config.boot ? -Infinity : forceEnds(self, ballot?.holder);
  // The top-ranked member may have many elections to stand in, and it handles them in batches.
  const crowd = rank > 0 ? self.named.open.size / self.named.window : 0;
  const inTurn = Math.max(openSince, readySince) + (waitOf(rank, contest.lot) + crowd) * turnOf(self);
  const deferred = contest.isLastResort
    ? inTurn + LAST_RESORT * config.timeout + contest.lot * config.interval
    : inTurn;
  return Math.max(deferred, notBefore, contest.retiredUntil, freeAt);
}

/** Returns how many members outrank this one in an election. The result is cached until it may have changed. */
function rankIn(self: ElectionState, contest: Contest, others: readonly Rival[]): number {
  const { named, context: { now, config } } = self;
  const { rank } = contest;
  if (rank.changes === named.listChanges && now - rank.at < config.interval / 2) return rank.before;
  const own = ownRank(self);
  const before = candidatesOf(self, contest, others).filter((rival) => precedes(contest, rival, own)).length;
  contest.rank = { before, at: now, changes: named.listChanges };
  return before;
}

/** Returns the end of the grace period in which new members report their elections. */
function introducedBy({ named: { lists }, membership, context: { config } }: ElectionState): number {
  let by = -Infinity;
  for (const peer of membership.byBoot.values()) {
    const list = lists.get(peer.boot);
    if (!isTrusted(membership, peer) || list === undefined || list.known >= list.newest) continue;
    by = Math.max(by, list.since + INTRODUCTION * config.interval);
  }
  return by;
}

/** Returns the peers that may lead named elections, with the inputs to their ranks. */
export function rankedRivals(self: ElectionState): Rival[] {
  return healthyPeers(self).flatMap((peer) => {
    const { boot, id, weight, eligible } = peer;
    const list = self.named.lists.get(boot);
    return list !== undefined && (eligible || list.isAside) ? [{ peer, key: list.key, boot, id, weight }] : [];
  });
}

/** Returns the rivals that stand in the election. */
export function candidatesOf(
  { named: { lists } }: ElectionState,
  { election }: Contest,
  others: readonly Rival[],
): Rival[] {
  return others.filter(({ boot }) => lists.get(boot)?.entries.get(election)?.stands === true);
}

/** Returns the inputs to this member's rank. */
export function ownRank({ context: { config } }: ElectionState): Ranked {
  return { boot: config.boot, key: keyOf(config), id: config.id, weight: config.weight };
}

/** Returns a peer that can take over immediately: the highest-ranked one, or the one with `id` if given. */
export function heirOf(self: ElectionState, contest: Contest, others: readonly Rival[], id?: string): Peer | undefined {
  let first: Rival | undefined;
  for (const rival of candidatesOf(self, contest, others)) {
    if (!isReady(self, rival.peer) || (id !== undefined && rival.id !== id)) continue;
    if (first === undefined || precedes(contest, rival, first)) first = rival;
  }
  return first?.peer;
}

/** Whether this member may lead any named election now. */
function mayStand(self: ElectionState): boolean {
  if (!mayLead(self) || isWithholding(self)) return false;
  // A hand-over in a large cluster must not wait until the heir has met the voters.
  return reachesQuorum(self) || (!isMeshed(self.membership) && [...self.named.open].some((each) => isHeir(self, each)));
}

/** Whether the election's last leader has just named this member. */
function isHeir({ context: { now, config } }: ElectionState, { heir }: Contest): boolean {
  return heir?.boot === config.boot && now < heir.until;
}

/** Re-enters the elections that this member resigned from on request, once the wait is over. */
function returnFromRetirement(self: ElectionState): void {
  const { named, context: { now } } = self;
  for (const contest of named.retired) {
    const { retiredUntil } = contest;
    if (now < retiredUntil) named.dueAt = Math.min(named.dueAt, retiredUntil);
    else {
      named.retired.delete(contest);
      updateEntry(self, contest);
    }
  }
}

/** Creates the state for an election that this member enters. */
export function newContest(
  self: ElectionState,
  election: string,
  terms: Pick<Contest, "byWeight" | "rebalances">,
): Contest {
  return {
    ...{ ...terms, election, bid: undefined, openSince: undefined, lot: nextRandom(self.context.random) },
    ...{ notBefore: -Infinity, retiredUntil: -Infinity, isLastResort: false, failures: 0, heir: undefined },
    rank: { before: 0, at: -Infinity, changes: -1 },
  };
}
