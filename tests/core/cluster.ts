/**
 * Runs the core in virtual time: a few members on a network that drops messages only on cut links.
 *
 * @module
 */

import { resignationFor } from "../../support/harness/relocation.ts";
import { takeStep } from "../../support/harness/examine/examine.ts";
import { Views } from "../../support/harness/views.ts";
import { afterSave, createMember, type MemberState, step, wakeAt } from "../../src/core/step.ts";
import type { Effect, Mismatch } from "../../src/core/effect.ts";
import type { Input, InputEvent, MemberConfig } from "../../src/core/input.ts";
import type { Message } from "../../src/core/message/message.ts";
import type { SavedState } from "../../src/core/saved_state.ts";
import { bootOf, configOf, EPOCH, keepEvent, type Send } from "./harness.ts";

/** The kinds of effect recorded for each member. */
const KEPT: readonly Effect["kind"][] = ["lead", "readiness", "closed"];

interface Running {
  readonly n: number;
  readonly state: MemberState;
  readonly effects: Effect[];
  readonly named: Views;
}

/** A member's event as text, such as `added m2`, `elected`, `resigned closed` or `leader m2`. */
export interface Happening {
  readonly at: number;
  readonly member: string;
  readonly what: string;
}

/** Members m1 to mN on a network with a 1 ms delay. */
export class Cluster {
  readonly happenings: Happening[] = [];
  /** The saved states by member number, oldest first. A member with `storage` starts from its last entry. */
  readonly saves = new Map<number, SavedState[]>();
  /** The numbers of the members whose saves fail. */
  readonly fullDisks = new Set<number>();
  readonly tokens: number[] = [];
  now = 0;
  delay = 1;
  /** Offset of all wall clocks from `EPOCH + now`, in ms. */
  skew = 0;
  /** Additional wall clock offsets in ms, by member number. */
  readonly skews = new Map<number, number>();
  readonly mismatches: ({ readonly at: number; readonly by: string } & Mismatch)[] = [];
  /** Member configurations, ordered by member number. */
  readonly configs: MemberConfig[];
  readonly #voters: readonly string[] | undefined;
  /** The expected number of voters. Defaults to the number listed. */
  readonly #clusterSize: number | undefined;
  /** Peer lists by member number. A member without an entry gets the full list. */
  readonly #lists = new Map<number, readonly number[]>();
  readonly #running = new Map<number, Running>();
  readonly #cut = new Set<string>();
  /** The time at which each paused member resumes. Its messages are queued until then. */
  readonly #paused = new Map<number, number>();
  #mail: { at: number; to: number; event: InputEvent }[] = [];
  #starts = 0;

  /** Creates the cluster. `voters` lists the numbers of the voting members and defaults to all members. */
  constructor(
    configs: readonly Partial<MemberConfig>[],
    { voters, clusterSize, ...common }: Partial<MemberConfig> & {
      readonly voters?: readonly number[];
      readonly clusterSize?: number;
    } = {},
  ) {
    this.configs = configs.map((config, index) => configOf(index + 1, { ...common, ...config }));
    this.#voters = voters?.map((n) => this.configs[n - 1]!.address);
    this.#clusterSize = clusterSize;
  }

  /** Starts the given members, or all members by default. Each start gets a new boot. */
  start(...names: readonly number[]): void {
    for (const n of names.length > 0 ? names : this.configs.map((_, index) => index + 1)) {
      const config = { ...this.configs[n - 1]!, boot: bootOf(n + 0x100 * ++this.#starts) };
      config.storage &&= { saved: this.saves.get(n)?.at(-1) };
      const state = createMember(config, { now: this.now, wall: this.#wallOf(n) });
      this.#running.set(n, { n, state, effects: [], named: new Views() });
      this.tell(n);
    }
  }

  /** Sends a running member its peer list. */
  tell(n: number): void {
    const listed = this.#lists.get(n)?.map((other) => this.configs[other - 1]!) ?? this.configs;
    const addresses = listed.map(({ address }) => address);
    const voters = this.#voters;
    this.command(n, {
      kind: "peers",
      addresses,
      voters,
      clusterSize: this.#clusterSize ?? (voters ?? addresses).length,
    });
  }

  /** Sets the configuration, and optionally the peer list, that a member uses from its next start. */
  reconfigure(n: number, config: Partial<MemberConfig>, list?: readonly number[]): void {
    this.configs[n - 1] = { ...this.configs[n - 1]!, ...config };
    if (list !== undefined) this.#lists.set(n, list);
  }

  /** Decides whether a message sent now is delivered. Takes the numbers of the sender and the receiver. */
  passes: (from: number, to: number) => boolean = () => true;

  /** Whether a lead moves as soon as the core asks for it, as it does without running work. */
  relocates = true;

  /** Whether the work of an expired lease ends at once. */
  finishes = true;

  /** Called for each sent message with the numbers of the sender and the receiver. */
  onSend: (from: number, to: number, message: Message) => void = () => {};

  crash(n: number): void {
    this.#running.delete(n);
    this.#mail = this.#mail.filter(({ to }) => to !== n);
  }

  /** Cuts the link between two members in both directions. */
  cut(a: number, b: number): void {
    this.block(a, b);
    this.block(b, a);
  }

  block(from: number, to: number): void {
    this.#cut.add(`${from}>${to}`);
  }

  heal(): void {
    this.#cut.clear();
  }

  pause(n: number, ms: number): void {
    this.#paused.set(n, this.now + ms);
  }

  command(n: number, event: InputEvent): void {
    this.#step(this.#running.get(n)!, event);
  }

  state(n: number): MemberState {
    return this.#running.get(n)!.state;
  }

  /** Returns the effects recorded for a running member since it started. */
  effectsOf(n: number): readonly Effect[] {
    return this.#running.get(n)!.effects;
  }

  /** The members that currently lead, according to their own views. */
  get leaders(): string[] {
    return [...this.#running.values()].filter(({ n, named }) =>
      named.termAt("", this.now, this.#wallOf(n)) !== undefined
    )
      .map(({ n }) => `m${n}`).sort();
  }

  /** Runs for `ms`; throws when more than `most` members lead at once. */
  run(ms: number, most = 1): void {
    const until = this.now + ms;
    for (let steps = 0; steps < 1_000_000; steps++) {
      const next = this.#next();
      if (next === undefined || next.at > until) {
        this.now = until;
        return;
      }
      this.now = Math.max(this.now, next.at);
      next.run();
      if (this.leaders.length > most) throw new Error(this.#inVain(`at most ${most} leads`));
    }
    throw new Error(`endless steps at ${this.now}`);
  }

  /** Runs until `condition` holds, for at most `ms`. Returns the elapsed time in ms. */
  runUntil(condition: () => boolean, ms: number, most = 1): number {
    const from = this.now;
    while (!condition()) {
      if (this.now - from >= ms) throw new Error(this.#inVain(`within ${ms} ms: ${condition}`));
      this.run(1, most);
    }
    return this.now - from;
  }

  /** Returns the members that currently lead a named election, according to their own views. */
  leadersOf(election: string): number[] {
    return [...this.#running.values()].filter(({ n, named }) =>
      named.termAt(election, this.now, this.#wallOf(n)) !== undefined
    ).map(({ n }) => n);
  }

  /** The number of named elections that each member currently leads, by member number. */
  get shares(): Map<number, number> {
    return new Map(
      [...this.#running.values()].map(({ n, named }) => [n, named.ledAt(this.now, this.#wallOf(n)).length]),
    );
  }

  /** Asserts that a newly elected member is the only leader of the election. */
  #expectAlone({ n }: Running, election: string): void {
    const leaders = this.leadersOf(election);
    if (leaders.some((other) => other !== n)) {
      throw new Error(this.#inVain(`m${n} to lead "${election}" alone, and not m${leaders.join(" and m")}`));
    }
  }

  #inVain(expected: string): string {
    return `Expected ${expected}\nAt ${this.now} ms ${
      this.leaders.join(" and ") || "nobody"
    } leads, after\n${this.story()}`;
  }

  since(at: number, member?: string): string[] {
    return this.happenings.filter((happening) =>
      happening.at >= at && (member === undefined || happening.member === member)
    ).map(({ what }) => what);
  }

  story(): string {
    return this.happenings.map(({ at, member, what }) => `${at} ${member} ${what}`).join("\n");
  }

  #wallOf(n: number): number {
    return EPOCH + this.now + this.skew + (this.skews.get(n) ?? 0);
  }

  #next(): { at: number; run: () => void } | undefined {
    let next: { at: number; run: () => void } | undefined;
    let first: { at: number; run: () => void } | undefined;
    for (const running of this.#running.values()) {
      const at = Math.max(wakeAt(running.state), this.#paused.get(running.n) ?? 0);
      if (next === undefined || at < next.at) next = { at, run: () => this.#step(running, { kind: "tick" }) };
    }
    for (const mail of this.#mail) {
      const at = Math.max(mail.at, this.#paused.get(mail.to) ?? 0);
      if (first === undefined || at < first.at) first = { at, run: () => this.#deliver(mail) };
    }
    // Deliver pending datagrams before firing a timer.
    if (first !== undefined && (next === undefined || first.at <= next.at)) return first;
    return next;
  }

  #deliver(mail: { readonly to: number; readonly event: InputEvent }): void {
    this.#mail = this.#mail.filter((other) => other !== mail);
    const running = this.#running.get(mail.to);
    if (running !== undefined) this.#step(running, mail.event);
  }

  #step(running: Running, event: InputEvent): void {
    const { state, n } = running;
    const effects = takeStep((_, input) => this.#stepAndSave(running, input), state, {
      ...keepEvent(event),
      now: this.now,
      wall: this.#wallOf(n),
    });
    running.effects.push(...effects.filter(({ kind }) => KEPT.includes(kind)));
    for (const effect of effects) {
      running.named.take(effect);
      if (effect.kind === "lead" && effect.leading && effect.election !== undefined) {
        this.#expectAlone(running, effect.election);
      }
      if (effect.kind === "send") this.#send(n, state.context.config, effect);
      else this.#note(n, effect);
    }
    for (const effect of effects) {
      if (effect.kind === "relocate" && this.relocates) this.#step(running, resignationFor(effect));
      if (effect.kind === "finishing" && this.finishes) this.#step(running, { ...effect, kind: "finished" });
    }
  }

  #stepAndSave({ state, n }: Running, input: Input): readonly Effect[] {
    const effects = step(state, input);
    const first = effects[0];
    if (first?.kind !== "save") return effects;
    const isSaved = !this.fullDisks.has(n);
    if (isSaved) this.saves.set(n, [...this.saves.get(n) ?? [], first.state]);
    return afterSave(state, isSaved);
  }

  #send(n: number, { address: source, boot: from }: MemberConfig, { address, cookie, message }: Send): void {
    const receiver = this.configs.findIndex((config) => config.address === address) + 1;
    this.onSend(n, receiver, message);
    if (receiver === 0 || this.#cut.has(`${n}>${receiver}`) || !this.passes(n, receiver)) return;
    const event: InputEvent = { kind: "packet", source, from, cookie, message };
    this.#mail.push({ at: this.now + this.delay, to: receiver, event });
  }

  #note(n: number, effect: Effect): void {
    const note = (what: string): void => void this.happenings.push({ at: this.now, member: `m${n}`, what });
    if (effect.kind === "added" || effect.kind === "removed") note(`${effect.kind} ${effect.member.id}`);
    const election = "election" in effect && effect.election !== undefined ? ` ${effect.election}` : "";
    if (effect.kind === "leader") note(`leader ${effect.leader?.id ?? "none"}${election}`);
    if (effect.kind === "resigned") note(`resigned ${effect.reason}${election}`);
    if (effect.kind === "closed") note("closed");
    if (effect.kind === "mismatch") this.mismatches.push({ at: this.now, by: `m${n}`, ...effect });
    if (effect.kind !== "elected") return;
    note(`elected${election}`);
    if (election === "") this.tokens.push(effect.token);
  }
}
