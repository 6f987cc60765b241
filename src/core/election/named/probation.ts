/**
 * Probation. Only a try shows whether a member can start a shard, and each try interrupts the shard on a healthy member.
 * So a member that has failed a shard that it was handed stands only for those that it owns. After a wait it stands for
 * one more, and for all once it has kept that one.
 *
 * @module
 */

import type { Boot } from "../../message/message.ts";
import { updateEntry } from "../announce/lists.ts";
import { candidacyIn, type ElectionState, leadIn } from "../state.ts";
import { standsLast } from "../participation.ts";
import { affinity, ownRank } from "./rank.ts";
import type { NamedParticipation } from "./state.ts";

/** Timeouts before a trial. The wait doubles with each failure. */
const WAIT = { first: 8, longest: 480 };
/** Timeouts for which the member must keep the shard, or for twice as long as the last one took to fail. */
const TRIAL = 10;
/** Timeouts after which it stops waiting for the shard. Earlier releases do not hand over a shard for a trial. */
const TRIAL_OVERDUE = 30;
/** Timeouts after which a hand-over is not to blame for a failure, and after which an ended probation is forgotten. */
const BLAME = 60;

/** Handles the failure of an election's work or mint. Call it before the hand-over. */
export function noteFailure(self: ElectionState, participation: NamedParticipation): void {
  if (participation.isShard !== true) return;
  const { named: { probation }, context: { now, config } } = self;
  reviewGiver(self, participation);
  const { handedBy } = participation;
  participation.failedAt = now;
  const failedAfter = now - (handedBy?.at ?? now);
  const wasHealthy = handedBy !== undefined && failedAfter < BLAME * config.timeout;
  if (probation.trialAt === undefined ? !wasHealthy : participation !== probation.trial) return;
  if (probation.trialAt === undefined && now - probation.endedAt >= BLAME * config.timeout) probation.failures = 0;
  probation.trialAt = now + Math.min(WAIT.first * 2 ** probation.failures++, WAIT.longest) * config.timeout;
  probation.trialLength = Math.max(TRIAL * config.timeout, 2 * failedAfter);
  probation.trial = undefined;
  probation.keptSince = undefined;
  updateShards(self);
}

/** Ends any probation, because the fault did not lie with this member. */
export function forgetFailures(self: ElectionState): void {
  const { probation } = self.named;
  probation.failures = 0;
  if (probation.trialAt !== undefined) endProbation(self);
}

/** A shard that its last owner has given up too says nothing about this member. */
function reviewGiver({ named: { lists } }: ElectionState, shard: NamedParticipation): void {
  if (shard.handedBy === undefined || lists.get(shard.handedBy.boot)?.entries.get(shard.election)?.stands) return;
  shard.handedBy = undefined;
}

/** Begins a trial that is due, and ends the probation once it has no more use. Call it on every heartbeat. */
export function reviewProbation(self: ElectionState): void {
  const { named: { probation }, context: { now, config } } = self;
  const { trialAt, trial } = probation;
  if (now < probation.reviewAt || self.named.placement.shards.size === 0) return;
  probation.reviewAt = now + config.timeout;
  // The last owner stands aside for two timeouts, and a slow failure can come later than that.
  for (const shard of self.named.placement.shards) reviewGiver(self, shard);
  if (trialAt === undefined || now < trialAt) return;
  if (trial !== undefined && leadIn(self, trial.election) !== undefined) {
    probation.keptSince ??= now;
    if (now - probation.keptSince >= probation.trialLength) endProbation(self);
    return;
  }
  probation.keptSince = undefined;
  if (now - trialAt >= TRIAL_OVERDUE * config.timeout) return endProbation(self);
  if (trial !== undefined && isOnItsWay(self, trial)) return;
  const surplus = surplusOf(self);
  if (surplus.length === 0) return endProbation(self);
  probation.trial = bestTrial(self, surplus);
  // The wait for a shard begins when there is one to stand for.
  if (probation.trial === undefined) probation.trialAt = now;
  for (const shard of [trial, probation.trial]) {
    if (shard !== undefined && self.named.placement.shards.has(shard)) updateEntry(self, shard);
  }
}

function isOnItsWay(self: ElectionState, shard: NamedParticipation): boolean {
  return self.named.open.has(shard) || candidacyIn(self, shard.election) !== undefined;
}

/** Returns the shards of the peers that own the most, if this member is owed one. The others stay even without it. */
function surplusOf({ named: { placement, leads }, context: { config } }: ElectionState): NamedParticipation[] {
  const owned = new Map<Boot, NamedParticipation[]>([[config.boot, []]]);
  for (const shard of placement.shards) {
    const boot = leads.get(shard.election)?.boot;
    if (boot === undefined) continue;
    if (!owned.has(boot)) owned.set(boot, []);
    owned.get(boot)!.push(shard);
  }
  const most = Math.max(...[...owned.values()].map(({ length }) => length));
  if (most <= owned.get(config.boot)!.length + 1) return [];
  return [...owned.values()].filter(({ length }) => length === most).flat();
}

/** Prefers the shard that has not failed here for longest, because the fault may lie with one shard. */
function bestTrial(self: ElectionState, shards: readonly NamedParticipation[]): NamedParticipation | undefined {
  const { key } = ownRank(self);
  let best: NamedParticipation | undefined;
  for (const shard of shards) {
    if (standsLast(shard) || self.named.retired.has(shard)) continue;
    if (best === undefined || shard.failedAt < best.failedAt) best = shard;
    else if (shard.failedAt === best.failedAt && affinity(shard.election, key) > affinity(best.election, key)) {
      best = shard;
    }
  }
  return best;
}

function endProbation(self: ElectionState): void {
  const { named: { probation }, context: { now } } = self;
  probation.trialAt = undefined;
  probation.trial = undefined;
  probation.endedAt = now;
  updateShards(self);
}

function updateShards(self: ElectionState): void {
  for (const shard of self.named.placement.shards) updateEntry(self, shard);
}
