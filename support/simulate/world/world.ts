/**
 * A simulated cluster and network, with operations that inject faults.
 *
 * @module
 */

import { resignationFor } from "../../harness/relocation.ts";
import type { InputEvent } from "../../../src/core/input.ts";
import type { Effect } from "../../../src/core/effect.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../../../src/core/message/message.ts";
import { BrokenInvariant } from "../../../src/core/util/invariant.ts";
import { Alarms } from "./alarms.ts";
import type { Core } from "./core.ts";
import { Delivery } from "./delivery.ts";
import { Disks } from "./disks.ts";
import { Enrolment } from "./enrolment.ts";
import { Failure } from "../checkers/failure.ts";
import { quorumOf } from "../../../src/core/voters/voter_set.ts";
import { Judge } from "../checkers/judge.ts";
import { HostProofs } from "./host_proofs.ts";
import { Machine, type Outgoing, type Packet } from "./machine.ts";
import { Network, workOf } from "./network.ts";
import { Random } from "./random.ts";
import { Register } from "./register.ts";
import type { Carry, Spectator } from "./spectator.ts";
import { Timeline } from "./timeline.ts";
import { describeCommand, describeEffect, describeMessage, describeRecord } from "./trace.ts";
import { entriesOf, entryTo, slowly, type WorldPlan } from "./world_plan.ts";

/** Called after a step's effects have been applied. It may inject faults. */
export type Adversary<MemberState> = (machine: Machine<MemberState>, effect: Effect) => void;

/** The shortest wait after a resignation, in timeouts. */
const RETIREMENT = 2;

/** The largest cluster in which every step is checked. The cost of a check grows with the size. */
const LOOKED_AT = 32;

/** The simulated cluster. */
export class World<MemberState> {
  readonly timeline = new Timeline();
  readonly network: Network;
  readonly machines: Machine<MemberState>[];
  readonly judge: Judge<MemberState>;
  readonly disks: Disks | undefined;
  readonly register: Register | undefined;
  readonly faults = new Map<string, number>();
  adversary: Adversary<MemberState> | undefined;
  /** Answers a member's request to move a lead. By default it has no work to wait for. */
  relocate = (machine: Machine<MemberState>, effect: Extract<Effect, { kind: "relocate" }>): void =>
    this.#receive(machine, resignationFor(effect));
  /** Answers a member that is finishing an election. By default it has no work to wait for. */
  finish = (machine: Machine<MemberState>, election: ElectionName | undefined): void =>
    this.command(machine, { kind: "finished", election });
  /** Datagrams of an earlier era are lost. */
  era = 0;
  steps = 0;
  #random: Random;
  readonly #alarms: Alarms<MemberState>;
  readonly #proofs: HostProofs<MemberState> | undefined;
  readonly enrolment: Enrolment;
  #byAddress = new Map<string, Machine<MemberState>>();

  constructor(
    readonly plan: WorldPlan,
    core: Core<MemberState>,
    readonly carry: Carry,
    readonly spectator: Spectator = {},
  ) {
    this.#random = new Random(plan.seed ^ 0x5eed);
    this.#alarms = new Alarms(this.timeline, this.#random, plan.lateness, (...args) => this.#tick(...args));
    this.network = new Network(plan.machines.length, plan.weather, new Random(plan.seed ^ 0x0e7), () => this.now);
    const pace = plan.pace ?? (plan.machines.length > LOOKED_AT ? plan.machines.length : 1);
    this.machines = plan.machines.map((machine, index) => new Machine(index, machine, core, pace));
    for (const machine of this.machines) this.#byAddress.set(machine.plan.address, machine);
    this.judge = new Judge(plan, this.machines);
    if (plan.disks === true && plan.quorum !== "none") this.disks = new Disks(plan.seed, plan.machines.length);
    this.enrolment = new Enrolment(plan);
    this.register = plan.witness && new Register(plan.seed, plan.witness, this.timeline, (before, next) => {
      spectator.line?.(this.now, "witness", `stores ${describeRecord(next)}`);
      this.judge.records!.stored(before, next, this.now);
    });
    if (plan.witness?.proofDelay !== undefined) {
      this.#proofs = new HostProofs(plan.seed, plan.witness, this.timeline, this.#receive.bind(this));
    }
    const nameOf = (index: number): string => this.machines[index]?.plan.name ?? "";
    const { linked } = spectator;
    if (linked) this.network.onLink = (from, to, cut) => linked(nameOf(from), nameOf(to), cut, this.now);
  }

  get now(): number {
    return this.timeline.now;
  }

  /** The voters in the latest configuration, or in the stored record. */
  get voters(): Machine<MemberState>[] {
    const recorded = this.register?.record?.sets.at(-1)?.voters.map(({ address }) => address);
    const voters = recorded ?? this.enrolment.list.voters;
    return this.machines.filter(({ plan }) => voters.includes(plan.address));
  }

  /** The number of votes that a leader needs. */
  get quorum(): number {
    return quorumOf(this.plan.quorum, this.voters.length);
  }

  /** Returns the running members that want to lead an election, and are allowed to. */
  candidatesIn(election: ElectionName): Machine<MemberState>[] {
    // Quorum "none" needs no votes, so even an unlisted member may lead.
    return this.machines.filter(({ alive, plan, intent }) =>
      alive && intent.willingSince(election) <= this.now &&
      (this.plan.quorum === "none" || this.enrolment.list.named.includes(plan.address))
    );
  }

  /** Counts and traces a fault. */
  fault(kind: string, member: string, text: string): void {
    this.faults.set(kind, (this.faults.get(kind) ?? 0) + 1);
    this.spectator.line?.(this.now, member, `* ${text}`);
  }

  /** Starts a stopped machine's member if it is still listed. */
  start(machine: Machine<MemberState>): void {
    const { plan } = machine;
    if (machine.alive || this.enrolment.isRemoved(plan)) return;
    const config = this.enrolment.configOf(plan, this.#random, this.disks?.mount(machine.index));
    machine.start(this.now, config);
    machine.settlesAt = this.now + slowly(this.plan, this.plan.timeout);
    machine.list = this.enrolment.list;
    this.spectator.line?.(this.now, plan.name, "starts");
    this.judge.started(machine, this.now);
    this.#proofs?.started(machine, config);
    this.#handle(machine, this.enrolment.peersOf(plan));
    const { base } = this.plan;
    if (base !== undefined && machine.phase === "running") this.#handle(machine, { kind: "advance-term", term: base });
    for (const election of entriesOf(this.plan, machine.index)) {
      if (machine.phase === "running") this.#handle(machine, entryTo(this.plan, election, machine.index));
    }
  }

  /** Sends the latest lists to a running member. */
  tell(machine: Machine<MemberState>): void {
    this.command(machine, this.enrolment.peersOf(machine.plan));
    machine.list = this.enrolment.list;
  }

  /** Kills the process without notifying its peers. */
  crash(machine: Machine<MemberState>): void {
    if (!machine.alive) return;
    this.fault("crash", machine.plan.name, "crashes");
    if (machine.phase === "suspended") machine.clock.resume(this.now);
    this.#stop(machine);
    this.#notice(machine);
  }

  #stop(machine: Machine<MemberState>): void {
    machine.stop();
    this.judge.stopped(machine);
    if (this.#proofs !== undefined) this.judge.records!.proved(this.now);
    this.#proofs?.stopped(machine);
  }

  /** Delivers an application command, such as close. */
  command(machine: Machine<MemberState>, event: InputEvent): void {
    if (!machine.alive || machine.closing) return;
    if (event.kind === "close") machine.closing = true;
    if (event.kind === "stall") machine.stalled = event.stalled;
    if (event.kind === "advance-term") this.judge.raised(event.term, this.now);
    if (event.kind === "stall" || event.kind === "advance-term") machine.settle(this.now);
    if (event.kind === "stall" && !event.stalled) {
      this.spectator.line?.(this.now, machine.plan.name, "application: moves again");
    } else this.fault(event.kind, machine.plan.name, `application: ${describeCommand(event)}`);
    this.#receive(machine, event);
  }

  /** SIGSTOP: clocks run on, datagrams wait in the socket. */
  pause(machine: Machine<MemberState>, duration: number): void {
    if (machine.phase !== "running") return;
    this.fault("pause", machine.plan.name, `is paused for ${duration.toFixed(0)} ms`);
    machine.phase = "paused";
    this.#notice(machine);
    this.#resumeAfter(machine, duration);
  }

  /** Suspends the machine. Its monotonic clock stops, but its wall clock keeps running. */
  suspend(machine: Machine<MemberState>, duration: number): void {
    if (machine.phase !== "running") return;
    this.fault("suspend", machine.plan.name, `is suspended for ${duration.toFixed(0)} ms`);
    machine.phase = "suspended";
    machine.clock.suspend(this.now);
    machine.asleepSince = this.now;
    this.#notice(machine);
    this.#resumeAfter(machine, duration);
  }

  /** Ends a pause or suspension. */
  resume(machine: Machine<MemberState>): void {
    if (machine.phase !== "paused" && machine.phase !== "suspended") return;
    const { phase } = machine;
    if (phase === "suspended") machine.clock.resume(this.now);
    machine.phase = "running";
    machine.settle(this.now + (phase === "suspended" ? slowly(this.plan, this.plan.timeout) : 0));
    machine.spell++;
    this.spectator.line?.(this.now, machine.plan.name, "resumes");
    if (phase === "suspended") this.judge.woke(machine, this.now, this.now - machine.asleepSince);
    this.judge.changed(machine, this.now);
    this.#notice(machine);
    const waiting = machine.inbox.splice(0);
    // A runtime may run its timers or read its socket first.
    if (this.#random.chance(0.5)) waiting.unshift({ kind: "tick" });
    this.#catchUp(machine, waiting);
    if (machine.phase === "running") this.#alarms.set(machine);
  }

  /**
   * Blocks sending and receiving while timers keep running, which Lifeguard calls an anomaly. Datagrams queue in both
   * directions, up to the socket buffer size.
   */
  block(machine: Machine<MemberState>, duration: number): void {
    if (machine.phase !== "running" || machine.blocked) return;
    this.fault("block", machine.plan.name, `neither sends nor receives for ${duration.toFixed(0)} ms`);
    machine.blocked = true;
    const { life } = machine;
    this.timeline.after(duration, () => {
      if (machine.blocked && machine.life === life) this.#unblock(machine);
    });
  }

  #unblock(machine: Machine<MemberState>): void {
    machine.blocked = false;
    machine.settle(this.now);
    this.spectator.line?.(this.now, machine.plan.name, "sends and receives again");
    for (const effect of machine.outbox.splice(0)) this.#send(machine, effect);
    this.#catchUp(machine, machine.inbox.splice(0));
  }

  /** Processes queued events until none remain or the machine stops again. */
  #catchUp(machine: Machine<MemberState>, waiting: InputEvent[]): void {
    const { life, spell } = machine;
    let next = 0;
    while (next < waiting.length && machine.life === life && machine.spell === spell && !machine.blocked) {
      this.#handle(machine, waiting[next++]!);
    }
    if (machine.alive && machine.life === life) machine.inbox.unshift(...waiting.slice(next));
  }

  /** Cuts all links between `side` and the other machines. */
  separate(side: readonly Machine<MemberState>[]): void {
    this.network.separate(side.map(({ index }) => index));
    this.fault("separation", "network", `cut off: ${side.map(({ plan }) => plan.name).join(" ")}`);
  }

  /** Sets the wall clock forward, or back. */
  stepWall(machine: Machine<MemberState>, by: number): void {
    this.fault("wall-step", machine.plan.name, `wall clock steps by ${by.toFixed(0)} ms`);
    machine.clock.stepWall(this.now, by);
    machine.settle(this.now + slowly(this.plan, this.plan.timeout));
    this.judge.changed(machine, this.now);
    this.#notice(machine);
  }

  /** Changes how fast a machine's clocks run. */
  setRates(machine: Machine<MemberState>, rate: number, wallRate: number): void {
    this.fault("clock-rate", machine.plan.name, `clock runs at ${rate.toFixed(5)}`);
    machine.clock.setRates(this.now, rate, wallRate);
    this.judge.changed(machine, this.now);
    this.#notice(machine);
    this.#alarms.reset(machine);
  }

  #notice(machine: Machine<MemberState>): void {
    this.spectator.noticed?.(machine, this.now);
  }

  #resumeAfter(machine: Machine<MemberState>, duration: number): void {
    machine.tickAt = Infinity;
    const spell = ++machine.spell;
    this.timeline.after(duration, () => {
      if (machine.spell === spell) this.resume(machine);
    });
  }

  /** Handles, queues or drops an event. */
  #receive(machine: Machine<MemberState>, event: InputEvent): void {
    const waits = machine.blocked && event.kind === "packet";
    if (machine.phase === "running" && !waits) this.#handle(machine, event);
    else if (machine.alive && (event.kind !== "packet" || machine.inbox.length < this.plan.socketBuffer)) {
      machine.inbox.push(event);
    }
  }

  #handle(machine: Machine<MemberState>, event: InputEvent): void {
    this.steps++;
    const lapsed = machine.view.leading && !machine.believes(this.now);
    let effects: Effect[];
    try {
      effects = machine.step(this.now, event);
    } catch (error) {
      if (error instanceof BrokenInvariant) throw new Failure(this.now, "invariant", error.message);
      const detail = error instanceof Error ? error.stack ?? error.message : String(error);
      throw new Failure(this.now, "throws", `${machine.plan.name}: step threw on ${event.kind}: ${detail}`);
    }
    if (!this.#save(machine, effects)) return;
    if (lapsed) this.judge.demotes(machine, effects, this.now);
    if (event.kind === "resign" && event.reason !== "outweighed" && effects.some(({ kind }) => kind === "resigned")) {
      const aside = Math.max(event.aside ?? 0, RETIREMENT * this.plan.timeout);
      if (machine.intent.eligibleSince < Infinity) {
        machine.intent.standAside(event.election ?? DEFAULT_ELECTION, this.now + slowly(this.plan, aside));
      }
    }
    const { life } = machine;
    for (const effect of effects) this.#carryOut(machine, effect);
    this.#notice(machine);
    if (!machine.alive || machine.life !== life) return;
    if (this.adversary !== undefined) {
      for (const effect of effects) this.adversary(machine, effect);
    }
    if (machine.phase === "running" && machine.life === life) this.#alarms.set(machine);
    for (const effect of effects) {
      if (effect.kind === "relocate" && machine.life === life) this.relocate(machine, effect);
      if (effect.kind === "finishing" && machine.life === life) this.finish(machine, effect.election);
    }
  }

  /** Takes a `save` off the front of the effects, and carries it out. Returns whether the process survives that. */
  #save(machine: Machine<MemberState>, effects: Effect[]): boolean {
    const first = effects[0];
    if (first?.kind !== "save") return true;
    effects.shift();
    this.spectator.line?.(this.now, machine.plan.name, `saves ${JSON.stringify(first.state)}`);
    const fault = this.disks?.write(machine.index, first.state);
    if (fault === undefined) return true;
    this.fault(fault, machine.plan.name, fault);
    this.crash(machine);
    this.timeline.after(0, () => this.start(machine));
    return false;
  }

  #carryOut(machine: Machine<MemberState>, effect: Effect): void {
    this.spectator.told?.(machine, effect, this.now);
    if (effect.kind === "send") {
      this.judge.sent(machine, effect.address, effect.message, this.now);
      if (!machine.blocked) this.#send(machine, effect);
      else if (machine.outbox.length < this.plan.socketBuffer) machine.outbox.push(effect);
      return;
    }
    if (this.spectator.line !== undefined) {
      const text = describeEffect(effect, machine, this.now, this.spectator.verbose === true);
      if (text !== undefined) this.spectator.line(this.now, machine.plan.name, text);
    }
    if (effect.kind === "witness") return this.#ask(machine, effect);
    if (effect.kind === "seats") {
      this.faults.set(`seats ${effect.outcome}`, (this.faults.get(`seats ${effect.outcome}`) ?? 0) + 1);
    }
    if (effect.kind === "pardon") {
      const rest = slowly(this.plan, RETIREMENT * this.plan.timeout);
      machine.intent.pardon(effect.election ?? DEFAULT_ELECTION, this.now + rest);
    }
    machine.show(effect);
    this.judge.effect(machine, effect, this.now);
    if (effect.kind === "closed") this.#stop(machine);
  }

  #ask(machine: Machine<MemberState>, { ticket, swap }: Extract<Effect, { kind: "witness" }>): void {
    const { life } = machine;
    this.register!.ask(machine.index, swap, (record) => {
      if (!machine.alive || machine.life !== life) return;
      if (this.spectator.verbose) this.spectator.line?.(this.now, machine.plan.name, `gets ${describeRecord(record)}`);
      this.#receive(machine, { kind: "witness", ticket, record });
    });
  }

  #send(machine: Machine<MemberState>, { address, cookie, message }: Outgoing): void {
    const receiver = this.#byAddress.get(address);
    if (receiver === undefined) return;
    const sent: Packet = { kind: "packet", source: machine.plan.address, from: machine.boot, cookie, message };
    const packet = this.carry(sent);
    if (packet === undefined) throw new Failure(this.now, "wire", `cannot be sent: ${JSON.stringify(sent)}`);
    const { network } = this;
    const copies = network.route(machine.index, receiver.index, workOf(message));
    if (this.spectator.verbose === true) {
      const delays = [...network.delays.subarray(0, copies)];
      const fate = copies === 0 ? "lost" : delays.map((delay) => `${delay.toFixed(1)} ms`).join(" and ");
      const text = `-> ${receiver.plan.name}: ${describeMessage(message)} (${fate})`;
      this.spectator.line?.(this.now, machine.plan.name, text);
    }
    for (let copy = 0; copy < copies; copy++) this.deliver(receiver, packet, this.now + network.delays[copy]!);
  }

  /** Schedules a datagram's arrival. */
  deliver(receiver: Machine<MemberState>, packet: Packet, time: number): void {
    this.timeline.plan(time, new Delivery(this, receiver, packet, this.era));
  }

  /** Delivers a datagram, unless the receiver is down or the datagram is from an earlier era. */
  arrive(receiver: Machine<MemberState>, packet: Packet, era: number): void {
    if (receiver.alive && era === this.era) this.#receive(receiver, packet);
  }

  #tick(machine: Machine<MemberState>, local: number): void {
    const { life } = machine;
    this.judge.ticks(machine, this.now);
    this.#handle(machine, { kind: "tick" });
    if (machine.phase === "running" && machine.life === life && machine.wakeAt() <= local) {
      throw new Failure(this.now, "busy", `${machine.plan.name}: wakeAt is not in the future after a tick`);
    }
  }
}
