/**
 * A world with a witness in which a scene decides who writes what. The members keep all safety rules.
 *
 * @module
 */

import { carryOf } from "../../../../support/simulate/world/carry.ts";
import type { Core } from "../../../../support/simulate/world/core.ts";
import type { Machine, MachinePlan } from "../../../../support/simulate/world/machine.ts";
import { PROMPT_SERVICE, type WitnessPlan } from "../../../../support/simulate/world/witness_plan.ts";
import { World } from "../../../../support/simulate/world/world.ts";
import type { WorldPlan } from "../../../../support/simulate/world/world_plan.ts";
import type { Effect } from "../../../../src/core/effect.ts";
import type { Input } from "../../../../src/core/input.ts";
import { currentOf, type RecordedSet } from "../../../../src/core/message/record.ts";
import * as core from "../../../../src/core/step.ts";
import { blankEnds, type Draft, lapsesAt, type NewSet } from "../../../../src/core/voters/mod.ts";
import { ask } from "../../../../src/core/witness/requests.ts";
import type { WitnessState } from "../../../../src/core/witness/state.ts";

export const TIMEOUT = 1000;
export const OUTAGE = 4000;
const DRIFT = 0.2;
/** The first member's clock is as slow as `DRIFT` allows beside the others. */
const SLEW = DRIFT / (2 - DRIFT);

export type Member = Machine<core.MemberState>;
/** Returns the record to write on a tick, or undefined to read. */
export type Policy = (self: WitnessState) => Draft | undefined;
type Durations = Partial<Pick<RecordedSet, "timeout" | "outage">>;

/** What a scene may change. */
export interface Setting {
  readonly witness?: Partial<WitnessPlan>;
  readonly machines?: readonly Partial<MachinePlan>[];
  /** Whether the invariants of each member are checked. They would end most scenes before two members lead. */
  readonly checksInvariants?: boolean;
}

/** Three members, of which `a` is the heaviest. They read on every tick, and write only what the scene says. */
export class ScriptedWitness {
  readonly world: World<core.MemberState>;
  readonly a: Member;
  readonly b: Member;
  readonly c: Member;
  /** The members that follow the real policy instead. */
  readonly free = new Set<Member>();
  readonly policies = new Map<Member, Policy>();
  /** The state of each member's core, as of its latest step. */
  readonly states = new Map<Member, core.MemberState>();
  /** Returns an effect as it is carried out, or undefined if it is lost. */
  tamper: (member: Member, effect: Effect) => Effect | undefined = (_, effect) => effect;

  constructor({ witness, machines = [], checksInvariants = true }: Setting) {
    const plan: WorldPlan = {
      seed: 1,
      interval: 100,
      timeout: TIMEOUT,
      drift: DRIFT,
      slew: SLEW,
      quorum: "majority",
      preemptAfter: undefined,
      socketBuffer: 64,
      lateness: 0,
      pace: checksInvariants ? 1 : Infinity,
      machines: ["a", "b", "c"].map((name, index) => ({ ...machineOf(name, index), ...machines[index] })),
      weather: { loss: 0, duplication: 0, delay: { kind: "uniform", low: 0.5, high: 1 } },
      witness: {
        size: 3,
        timeouts: [TIMEOUT],
        outages: [{ outage: OUTAGE, shortOutage: OUTAGE }],
        founding: "quick",
        hasPlaces: true,
        sealed: true,
        discovery: 0,
        service: { ...PROMPT_SERVICE, usual: 1 },
        erases: false,
        ...witness,
      },
    };
    const directed: Core<core.MemberState> = { ...core, step: (state, input) => this.#step(state, input) };
    this.world = new World(plan, directed, carryOf(0));
    [this.a, this.b, this.c] = this.world.machines as [Member, Member, Member];
    for (const member of this.world.machines) this.world.start(member);
    this.run(200);
  }

  get register(): NonNullable<World<core.MemberState>["register"]> {
    return this.world.register!;
  }

  run(ms: number): void {
    this.world.timeline.runUntil(this.world.now + ms);
  }

  /** Runs until a condition holds. Throws if that takes three outages. */
  until(what: string, holds: () => boolean): void {
    const end = this.world.now + 3 * OUTAGE;
    while (!holds()) {
      if (this.world.now > end) throw new Error(`The scene waits in vain until ${what}`);
      this.run(5);
    }
  }

  /** Lets `a` found a cluster with these voters, and waits until it leads. */
  found(voters: readonly Member[], durations?: Durations): void {
    this.write(this.a, () => ({ found: this.setOf(voters, durations) }));
    this.until("a leads", () => this.a.believes(this.world.now));
    this.run(300);
  }

  /** Lets a member send one write on its next tick. */
  write(member: Member, policy: Policy): void {
    this.policies.set(member, (self) => (this.policies.delete(member), policy(self)));
    this.until(`${member.plan.name} writes`, () => !this.policies.has(member));
    this.run(5);
  }

  /** Writes the same sets again, with or without a notice. */
  announce(member: Member, notice = true): void {
    this.write(member, (self) => ({ keep: self.recorded.record!.sets, notice }));
  }

  append(member: Member, voters: readonly Member[], durations?: Durations, notice = false): void {
    this.write(member, (self) => {
      const change = { keep: self.recorded.record!.sets, append: this.setOf(voters, durations), notice };
      return change;
    });
  }

  /** From now on a member drops every set as soon as the rules allow, and makes itself the only voter. */
  usurp(member: Member): void {
    this.policies.set(member, (self) => {
      const { recorded, recorded: { base, record }, context: { now } } = self;
      const append = this.setOf([member]);
      if (base === null) return "blank";
      if (base?.sets.length === 0 && now >= blankEnds(recorded)) {
        return { keep: [], append, notice: false };
      }
      if (record === undefined || base !== record) return undefined;
      const keep = record.sets.filter((set) => now < lapsesAt(recorded, set));
      // Any write would end the wait of a notice.
      if (record.notice ? keep.length > 0 : keep.length === record.sets.length) return undefined;
      return { keep, notice: false, ...!keep.includes(currentOf(record)) && { append } };
    });
  }

  /** Cuts members off from their peers, and from the witness. */
  exile(...side: Member[]): void {
    this.world.separate(side);
    for (const { index } of side) this.register.offline.add(index);
  }

  /** Waits until a member is the only recorded voter, and leads. */
  takesOver(member: Member): void {
    this.until(`${member.plan.name} leads alone`, () => this.isAlone(member) && member.believes(this.world.now));
  }

  isAlone({ boot }: Member): boolean {
    return String(this.register.record?.sets.flatMap(({ voters }) => voters.map((voter) => voter.boot))) === boot;
  }

  setOf(members: readonly Member[], durations?: Durations): NewSet {
    const voters = members.map(({ plan: { address }, boot }) => ({ address, boot }));
    return { voters, timeout: TIMEOUT, outage: OUTAGE, ...durations };
  }

  #step(state: core.MemberState, input: Input): readonly Effect[] {
    const member = this.world.machines.find(({ plan }) => plan.address === state.context.config.address)!;
    this.states.set(member, state);
    const isFree = this.free.has(member);
    const effects = core.step(state, input).filter(({ kind }) => isFree || kind !== "witness");
    if (input.kind === "tick" && !isFree) {
      ask(state.witness!, this.policies.get(member)?.(state.witness!));
      effects.push(state.context.effects.at(-1)!);
    }
    return effects.flatMap((effect) => this.tamper(member, effect) ?? []);
  }
}

function machineOf(name: string, index: number): MachinePlan {
  const rate = index === 0 ? 1 - SLEW : 1 + SLEW;
  return {
    name,
    address: `10.0.0.${index + 1}:7000`,
    weight: 9 - index,
    eligible: true,
    voter: true,
    configured: true,
    rate,
    wallRate: rate,
    skew: 0,
    origin: 0,
  };
}
