/**
 * Members that stand in many elections, in virtual time.
 *
 * @module
 */

import { resignationFor } from "../../support/harness/relocation.ts";
import { Views } from "../../support/harness/views.ts";
import { keepMessage } from "../../support/harness/keep.ts";
import { electionsIn } from "../../support/harness/elections_in.ts";
import { createMember, type MemberState, step, wakeAt } from "../../src/core/step.ts";
import type { InputEvent, MemberConfig } from "../../src/core/input.ts";
import type { SavedState } from "../../src/core/saved_state.ts";
import { addressOf, bootOf, configOf, EPOCH } from "./harness.ts";

/** As in a datagram of 1200 bytes. */
const ROOM = { rumorBytes: 800 };

interface Running {
  readonly state: MemberState;
  readonly views: Views;
  readonly inbox: { readonly at: number; readonly event: InputEvent }[];
  busyUntil: number;
}

/** Members on a lossless network. Steps skip the invariant checks, which would visit every election. */
export class Crowd {
  now = 0;
  /** The delay of a datagram, in ms. */
  delay = 1;
  /** A member's processing time per claim, vote, release and effect, in ms. */
  cost = 0;
  /** The same for each datagram that it receives. */
  datagramCost = 0;
  readonly sent = new Map<string, number>();
  /** How often each election got another leader. */
  readonly moves = new Map<string, number>();
  /** How many leads ended because their lease ran out. */
  expired = 0;
  /** The last save of each member. A member with `storage` starts from it. */
  readonly #saved = new Map<number, SavedState>();
  readonly #elections: number;
  readonly #addresses: readonly string[];
  readonly #running: (Running | undefined)[];
  readonly #config: Partial<MemberConfig>;
  #starts = 0;

  /** Starts the first `started` members, or all members by default. */
  constructor(elections: number, size = 3, started = size, config: Partial<MemberConfig> = {}) {
    this.#config = { ...ROOM, ...config };
    this.#elections = elections;
    this.#addresses = Array.from({ length: size }, (_, index) => addressOf(index + 1));
    this.#running = this.#addresses.map(() => undefined);
    for (let index = 0; index < started; index++) this.start(index);
  }

  /** Starts a new process that stands in the given number of elections, which may be shards. */
  start(index: number, elections = this.#elections, isShard = false): void {
    const boot = bootOf(index + 1 + 0x100 * this.#starts++);
    const at = { now: this.now, wall: EPOCH + this.now };
    const storage = this.#config.storage && { saved: this.#saved.get(index) };
    this.#running[index] = {
      state: createMember({ ...configOf(index + 1, this.#config), boot, storage }, at),
      views: new Views(),
      inbox: [],
      busyUntil: 0,
    };
    this.#step(index, { kind: "peers", addresses: this.#addresses, clusterSize: this.#addresses.length });
    for (let number = 0; number < elections; number++) {
      this.#step(index, { kind: "enter", election: `shard-${number}`, byWeight: false, rebalances: true, isShard });
    }
  }

  /** Gives a member an input from its application. */
  command(index: number, event: InputEvent): void {
    this.#step(index, event);
  }

  /** The number of elections that each member leads. */
  get shares(): number[] {
    return this.#running.map((running) => running?.views.ledAt(this.now, EPOCH + this.now).length ?? 0);
  }

  get led(): number {
    return this.shares.reduce((sum, share) => sum + share, 0);
  }

  /** Whether the default election has a leader. */
  get hasLeader(): boolean {
    return this.#running.some((running) => running?.views.termAt("", this.now, EPOCH + this.now) !== undefined);
  }

  crash(index: number): void {
    this.#running[index] = undefined;
  }

  close(index: number): void {
    this.#step(index, { kind: "close" });
  }

  run(ms: number): void {
    for (const end = this.now + ms; this.now < end; this.now++) {
      for (const [index, running] of this.#running.entries()) if (running !== undefined) this.#work(index, running);
    }
  }

  /** Runs a member for one ms. */
  #work(index: number, running: Running): void {
    const { inbox, state } = running;
    const isFree = (): boolean => running.busyUntil < this.now + 1;
    if (!isFree()) return;
    while (isFree() && (inbox[0]?.at ?? Infinity) <= this.now) this.#step(index, inbox.shift()!.event);
    if (wakeAt(state) <= this.now) this.#step(index, { kind: "tick" });
  }

  /** Returns the ms until this many elections have a leader. */
  runUntilLed(elections: number, ms: number): number {
    const begun = this.now;
    while (this.led < elections) {
      if (this.now - begun >= ms) throw new Error(`Expected ${elections} to be led within ${ms} ms, got ${this.led}`);
      this.run(10);
    }
    return this.now - begun;
  }

  #step(index: number, event: InputEvent): void {
    const running = this.#running[index];
    if (running === undefined) return;
    const { state: { context: { config } } } = running;
    running.busyUntil = Math.max(running.busyUntil, this.now);
    if (event.kind === "packet") running.busyUntil += this.datagramCost + this.cost * electionsIn(event.message);
    const answers = [];
    for (const effect of step(running.state, { ...event, now: this.now, wall: EPOCH + this.now })) {
      running.busyUntil += this.cost;
      running.views.take(effect);
      if (effect.kind === "elected" && effect.election !== undefined) {
        this.moves.set(effect.election, (this.moves.get(effect.election) ?? 0) + 1);
      }
      if (effect.kind === "resigned" && effect.reason === "lease-expired") this.expired += 1;
      if (effect.kind === "save") this.#saved.set(index, effect.state);
      if (effect.kind === "relocate") answers.push(resignationFor(effect));
      if (effect.kind === "finishing") answers.push({ ...effect, kind: "finished" });
      if (effect.kind !== "send") continue;
      const { address, cookie, message } = effect;
      this.sent.set(message.kind, (this.sent.get(message.kind) ?? 0) + 1);
      const packet = { kind: "packet", source: config.address, from: config.boot, cookie } as const;
      this.#running[this.#addresses.indexOf(address)]?.inbox.push({
        at: running.busyUntil + this.delay,
        event: { ...packet, message: keepMessage(message) },
      });
    }
    for (const answer of answers) this.#step(index, answer);
  }
}
