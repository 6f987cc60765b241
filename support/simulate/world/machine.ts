/**
 * A simulated machine with one member. It can pause, suspend, crash and restart.
 *
 * @module
 */

import type { Input, InputEvent, MemberConfig } from "../../../src/core/input.ts";
import type { Effect } from "../../../src/core/effect.ts";
import type { Core } from "./core.ts";
import { keepEffect, keepMessage } from "../../harness/keep.ts";
import { type View, Views } from "../../harness/views.ts";
import { takeStep } from "../../harness/examine/examine.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../../../src/core/message/message.ts";
import type { WitnessRecord } from "../../../src/core/message/record.ts";
import type { MemberState as RealState } from "../../../src/core/state.ts";
import { Intent } from "../checkers/intent.ts";
import { MachineClock } from "./machine_clock.ts";
import type { MemberList } from "./member_list.ts";

/** Properties that persist across restarts. */
export interface MachinePlan {
  readonly name: string;
  readonly address: string;
  readonly weight: number;
  readonly eligible: boolean;
  /** Whether the others count its vote. */
  readonly voter: boolean;
  /** Whether it is in the other members' peer lists. */
  readonly configured: boolean;
  /** The monotonic clock's rate, in local ms per true ms. */
  readonly rate: number;
  readonly wallRate: number;
  /** How far its wall clock is ahead of true time, in ms. */
  readonly skew: number;
  readonly origin: number;
}

/** A datagram in flight. `cookie` is the one that the sender presents. */
export type Packet = Extract<InputEvent, { kind: "packet" }>;

/** A datagram that waits to be sent. */
export type Outgoing = Extract<Effect, { kind: "send" }>;

/** 2026-01-01T00:00:00Z: the wall clock when a simulation starts. */
export const EPOCH = 1_767_225_600_000;

/** Only a running machine reads, ticks and responds. A paused machine's clocks keep running. */
export type Phase = "down" | "running" | "paused" | "suspended";

/** The state of one machine, driven by the world. */
export class Machine<MemberState> {
  readonly clock: MachineClock;
  phase: Phase = "down";
  boot = "";
  /** Counts its processes. With a witness, a process takes a new boot after a clock jump. */
  life = 0;
  /** Where its process holds its port, if that proves anything. */
  place: string | undefined;
  /** Its disk, if it has one. */
  storage: MemberConfig["storage"];
  /** Whether a close is in progress. */
  closing = false;
  /** The true time of the next scheduled tick, or Infinity. */
  tickAt = Infinity;
  /** Increments on each stop and resume, to invalidate resumes scheduled earlier. */
  spell = 0;
  /** When it was suspended last. */
  asleepSince = 0;
  /** Whether network I/O is blocked while it runs. Datagrams queue in both directions. */
  blocked = false;
  /** The configuration that its member has. */
  list: MemberList | undefined;
  /** Whether its application's thread hangs. */
  stalled = false;
  /** Until this time, an earlier fault may keep it from voting or standing. */
  settlesAt = 0;
  readonly inbox: InputEvent[] = [];
  readonly outbox: Outgoing[] = [];
  /** What its current or last process has been told. */
  intent: Intent;
  #views = new Views();
  #state: MemberState | undefined;
  #view: View = this.#views.of();
  #steps = 0;

  /** One in every `pace` steps is fully checked. With Infinity no step is checked at all, which is much faster. */
  constructor(
    readonly index: number,
    readonly plan: MachinePlan,
    readonly core: Core<MemberState>,
    readonly pace = 1,
  ) {
    this.intent = new Intent(plan);
    this.clock = new MachineClock({
      origin: plan.origin,
      wall: EPOCH + plan.skew,
      rate: plan.rate,
      wallRate: plan.wallRate,
    });
  }

  get view(): View {
    return this.#view;
  }

  get alive(): boolean {
    return this.phase !== "down";
  }

  /** Whether its member declines this shard, because it has failed one and is on probation. */
  declines(shard: ElectionName): boolean {
    const { probation, participations } = (this.#member() as RealState).election.named;
    const participation = participations.get(shard);
    return participation?.isShard === true && probation.trialAt !== undefined && participation !== probation.trial;
  }

  /** The record that its member has adopted. Mutants have the same state shape as the real core. */
  get record(): WitnessRecord | undefined {
    return (this.#state as RealState | undefined)?.witness?.recorded.record;
  }

  /** Starts a member with empty memory. */
  start(time: number, config: MemberConfig): void {
    this.boot = config.boot;
    this.life++;
    this.place = config.witness?.place;
    this.storage = config.storage;
    this.phase = "running";
    this.closing = false;
    this.stalled = false;
    this.tickAt = Infinity;
    this.#empty();
    this.#views = new Views();
    this.#view = this.#views.of();
    this.intent = new Intent(config);
    this.#state = this.core.createMember(
      { ...config, storage: config.storage && { ...config.storage } },
      this.#instant(time),
    );
  }

  /** Stops the member after a crash or close. */
  stop(): void {
    this.phase = "down";
    this.closing = false;
    this.tickAt = Infinity;
    this.spell++;
    this.#empty();
    this.#views = new Views();
    this.#view = this.#views.of();
    this.#state = undefined;
  }

  /** Feeds an event to the core and returns its effects. */
  step(time: number, event: InputEvent): Effect[] {
    this.intent.take(event, time);
    const input = this.#inputOf(event, time);
    if (this.pace === Infinity) return this.core.step(this.#member(), input).map(keepEffect);
    return takeStep(this.core.step, this.#member(), input, this.#steps++ % this.pace === 0);
  }

  /** Marks the machine as impaired until `time`. */
  settle(time: number): void {
    this.settlesAt = Math.max(this.settlesAt, time);
  }

  /** The time since which it has been fully functional, or Infinity. */
  get settledSince(): number {
    const isWell = this.phase === "running" && !this.blocked && !this.stalled && !this.closing;
    return isWell ? this.settlesAt : Infinity;
  }

  /** The monotonic time at which the member wants to tick. */
  wakeAt(): number {
    return this.core.wakeAt(this.#member());
  }

  /** Name and token of the leader this member knows. */
  leader(): { id: string; token: number } | undefined {
    return this.core.leaderOf(this.#member());
  }

  show(effect: Effect): void {
    if (effect.kind === "reboot") this.boot = effect.boot;
    this.#views.take(effect);
    if (effect.kind === "lead" || effect.kind === "lease") this.#view = this.#views.of();
  }

  /** Returns its term if it reports leading the named election. A suspended machine reports nothing. */
  termIn(election: string, time: number): number | undefined {
    if (!this.alive || this.phase === "suspended") return undefined;
    return this.#views.termAt(election, this.clock.monotonicAt(time), this.clock.wallAt(time));
  }

  /** Returns the named elections that it reports leading, with their terms. */
  ledAt(time: number): [election: string, term: number][] {
    if (!this.alive || this.phase === "suspended") return [];
    return this.#views.ledAt(this.clock.monotonicAt(time), this.clock.wallAt(time));
  }

  /** Whether it reports leading an election, the default one included. */
  leads(election: ElectionName, time: number): boolean {
    return election === DEFAULT_ELECTION ? this.believes(time) : this.termIn(election, time) !== undefined;
  }

  /** Returns why it cannot hand a lead to the member `id`, or undefined if it can. */
  whyNotSuccessor(id: string, election: ElectionName | undefined): string | undefined {
    return this.core.whyNotSuccessor(this.#member(), id, election);
  }

  /** Name and token of the leader of a named election that this member knows. */
  leaderIn(election: string): { id: string; token: number } | undefined {
    return this.core.leaderOf(this.#member(), election);
  }

  /** Returns the result of `isLeader()` at an instant. Always false while suspended. */
  believes(time: number): boolean {
    const view = this.#view;
    return view.leading && this.alive && this.phase !== "suspended" &&
      this.clock.monotonicAt(time) < view.deadline && this.clock.wallAt(time) < view.wallDeadline;
  }

  /** Builds the core's input. Ticks and packets occur millions of times, so they avoid object spread. */
  #inputOf(event: InputEvent, time: number): Input {
    const now = this.clock.monotonicAt(time);
    const wall = this.clock.wallAt(time);
    if (event.kind === "tick") return { kind: "tick", now, wall };
    if (event.kind !== "packet") return { ...event, now, wall };
    const { source, from, cookie, message } = event;
    // A frozen message needs no copy.
    const own = Object.isFrozen(message) ? message : keepMessage(message);
    return { kind: "packet", source, from, cookie, message: own, now, wall };
  }

  #empty(): void {
    this.blocked = false;
    this.inbox.length = 0;
    this.outbox.length = 0;
  }

  #instant(time: number): { now: number; wall: number } {
    return { now: this.clock.monotonicAt(time), wall: this.clock.wallAt(time) };
  }

  #member(): MemberState {
    if (this.#state === undefined) throw new Error(`${this.plan.name} is down`);
    return this.#state;
  }
}
