/**
 * A policy that reads and writes at random, restrained by the safety rules alone. The real one is too timid to reach
 * most of the states that those rules allow.
 *
 * @module
 */

import { LIMITS } from "../../../src/base/limits.ts";
import type { Effect } from "../../../src/core/effect.ts";
import type { Input } from "../../../src/core/input.ts";
import { currentOf, type RecordedSet } from "../../../src/core/message/record.ts";
import type { MemberState } from "../../../src/core/state.ts";
import { blankEnds, type Draft, lapsesAt, mayRenew, type NewSet, stoodFor } from "../../../src/core/voters/mod.ts";
import { ask } from "../../../src/core/witness/requests.ts";
import { statusOf, type WitnessState } from "../../../src/core/witness/state.ts";
import type { Core } from "../world/core.ts";
import { Random } from "../world/random.ts";
import type { Mood } from "../world/witness_plan.ts";
import type { WorldPlan } from "../world/world_plan.ts";

/** Adds the random policy to a core, if the plan has a mood. */
export class AnyPolicy<State> {
  readonly core: Core<State>;
  /** Undefined leaves the members to the real policy. */
  mood: Mood | undefined;
  readonly #random: Random;

  constructor(core: Core<State>, { seed, witness }: WorldPlan) {
    this.mood = witness?.mood;
    this.#random = new Random(seed ^ 0xa27);
    const step = (state: State, input: Input): readonly Effect[] =>
      // Mutants have the same state shape as the real core.
      this.#meddle((state as unknown as MemberState).witness!, input, core.step(state, input));
    this.core = this.mood === undefined ? core : { ...core, step };
  }

  #meddle(self: WitnessState, input: Input, effects: readonly Effect[]): readonly Effect[] {
    const [mood, random] = [this.mood, this.#random];
    if (mood === undefined) return effects;
    // To the real policy, a request that is left out looks like a lost one.
    const kept = effects.filter(({ kind }) => kind !== "witness" || random.chance(mood.obey));
    const isTurn = input.kind === "tick" || (input.kind === "witness" && random.chance(0.3));
    if (!isTurn || self.context.voters.discovered === undefined) return kept;
    const { length } = effects;
    const next = anyWrite(self, mood, random);
    if (next !== undefined || random.chance(self.recorded.record ? mood.read : 0.5)) ask(self, next);
    return [...kept, ...self.context.effects.slice(length)];
  }
}

function anyWrite(self: WitnessState, mood: Mood, random: Random): Draft | undefined {
  const { config, recorded, recorded: { base, record }, context: { now } } = self;
  if (base === undefined) return undefined;
  const append = (keep: readonly RecordedSet[]): Draft => {
    const renews = config.isAdaptive && keep.length === 0 && mayRenew(recorded) && random.chance(0.5);
    return { keep, append: anySet(self, mood, random), notice: random.chance(mood.notice), renews };
  };
  if (base === null) {
    if (random.chance(0.5)) return undefined;
    const founds = record === undefined && config.founding !== "patient";
    return founds ? { found: anySet(self, mood, random) } : "blank";
  }
  if (base.notice && stoodFor(recorded) > (recorded.stood ?? 0) && random.chance(0.1)) return "stood";
  if ((base !== record && base.sets.length > 0) || random.chance(mood.blank)) return "blank";
  if (base !== record) return now >= blankEnds(recorded) && random.chance(0.7) ? append([]) : undefined;
  const current = currentOf(record);
  const keep = record.sets.filter((set) => now < lapsesAt(recorded, set) || random.chance(0.1));
  const rest = keep.includes(current) ? keep : [...keep, current];
  if (keep.length < LIMITS.recordedSets && random.chance(keep.includes(current) ? mood.append : 0.7)) {
    return append(keep);
  }
  if (rest.length < record.sets.length && random.chance(mood.retire)) {
    return { keep: rest, notice: false };
  }
  if (!random.chance(record.notice ? mood.clear : mood.notice)) return undefined;
  return { keep: record.sets, notice: random.chance(record.notice ? 0.3 : 0.9) };
}

/** Chooses among this member and the processes that it has met, whether or not they still run. */
function anySet(self: WitnessState, { shapes }: Mood, random: Random): NewSet {
  const { config, membership, context: { config: { address, boot, timeout } } } = self;
  const own = { address, boot };
  const met = [...membership.peers.values()].flatMap((peer) => {
    const status = statusOf(self, peer);
    return status ? { alive: peer.alive, voter: { address: peer.address, boot: peer.boot } } : [];
  });
  const near = [own, ...random.shuffle(met.filter(({ alive }) => alive).map(({ voter }) => voter))];
  const all = random.shuffle([own, ...met.map(({ voter }) => voter)]);
  const choices = [[own], near, [own, random.pick(all)], all.slice(0, random.whole(1, all.length))];
  return {
    voters: [...new Set(random.pick(choices.slice(0, shapes)))].slice(0, LIMITS.recordedVoters),
    timeout: timeout * random.pick([1, 1, 0.5]),
    outage: random.pick([config.outage, config.shortOutage]),
  };
}
