/**
 * Kernels in a world that tells them the truth: clocks within the drift, a linearizable witness, and proofs of real ends.
 * It reads who leads from their effects alone, as an application does.
 *
 * @module
 */

import { startKernel } from "../../../support/harness/kernel.ts";
import { Views } from "../../../support/harness/views.ts";
import type { Effect } from "../../../src/core/effect.ts";
import type { Ends, List, MemberConfig } from "../../../src/core/input.ts";
import * as leaseEntry from "../../../src/core/lease/mod.ts";
import { isSameStored, type WitnessRecord } from "../../../src/core/message/record.ts";
import type { SavedState } from "../../../src/core/saved_state.ts";
import { BrokenInvariant } from "../../../src/core/util/invariant.ts";
import { nextRandom } from "../../../src/core/util/random.ts";
import * as votersEntry from "../../../src/core/voters/mod.ts";

export const TIMEOUT = 100;
export const OUTAGE = 300;
export const ELECTIONS = ["", "named"];
const DRIFT = 0.05;
const EPOCH = 1_800_000_000_000;
/** These assertions are the kernel's last defence. No call may get as far as breaking one. */
const LAST_DEFENCE = /backs one candidate|only a quorum/u;

/** How often each function of the entries was called, and how often each thing happened. */
export const seen = new Map<string, number>();

export function note(what: string): void {
  seen.set(what, (seen.get(what) ?? 0) + 1);
}

function counted<Entry extends object>(entry: Entry): Entry {
  const wrapped = Object.entries(entry).map(([name, call]) => [name, (...args) => (note(name), call(...args))]);
  return Object.fromEntries(wrapped);
}

export const lease = counted(leaseEntry);
export const voters = counted(votersEntry);

export class Dice {
  readonly #state: { word: number };

  constructor(seed: number) {
    this.#state = { word: Math.imul(seed, 0x9e3779b1) >>> 0 };
  }

  unit(): number {
    return nextRandom(this.#state);
  }

  chance(probability: number): boolean {
    return this.unit() < probability;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.unit() * items.length)]!;
  }

  /** Prefers the last items. */
  recent<Item>(items: readonly Item[]): Item | undefined {
    return items[items.length - 1 - Math.floor(this.unit() ** 3 * Math.min(items.length, 60))];
  }

  some<Item>(items: readonly Item[], share = 0.5): Item[] {
    return items.filter(() => this.chance(share));
  }
}

/** One process. One that has ended without being gone still uses its lease, as the command of `exec` does. */
export class Member {
  readonly kernel: leaseEntry.LeaseState;
  state: "runs" | "ended" | "gone" = "runs";
  skew: number;
  readonly #rate: number;
  readonly #views = new Views();

  constructor(readonly world: World, readonly address: string, options: Partial<MemberConfig>) {
    const { dice } = world;
    this.#rate = dice.pick([1, 1 - DRIFT]);
    this.skew = EPOCH + dice.pick([0, 0, 40, 5000]);
    this.kernel = startKernel(
      { address, boot: world.drawBoot(), timeout: TIMEOUT, drift: DRIFT, ...options },
      this.clocks,
    );
  }

  get boot(): string {
    return this.kernel.context.config.boot;
  }

  get clocks() {
    const now = this.world.time * this.#rate;
    return { now, wall: now + this.skew };
  }

  leads(election: string): boolean {
    const { now, wall } = this.clocks;
    return this.state !== "gone" && this.#views.termAt(election, now, wall) !== undefined;
  }

  /** Runs one step of calls. Returns undefined, so that nothing is sent, if the kernel has refused one or a save has failed. */
  step<Result>(calls: (kernel: leaseEntry.LeaseState) => Result): Result | undefined {
    const { kernel, kernel: { context }, world } = this;
    if (this.state !== "runs") return undefined;
    context.pool.reset();
    let result: Result | undefined;
    try {
      if (lease.advance(kernel, this.clocks) && world.hasWitness) lease.reboot(kernel, world.drawBoot());
      result = calls(kernel);
    } catch (error) {
      if (!(error instanceof BrokenInvariant) || LAST_DEFENCE.test(error.message)) throw error;
      note(error.message);
    }
    const isSaved = this.#save();
    for (const effect of context.effects.splice(0)) this.#apply(effect);
    return isSaved ? result : undefined;
  }

  #save(): boolean {
    const { kernel, world } = this;
    lease.saveState(kernel, world.dice.chance(0.3));
    const [first] = kernel.context.effects;
    if (first?.kind !== "save") return true;
    const isSaved = world.dice.chance(0.85);
    if (isSaved) world.disks.set(this.address, first.state);
    if (lease.noteSave(kernel, isSaved) && !isSaved) lease.retractStep(kernel);
    return isSaved;
  }

  #apply(effect: Effect): void {
    const { world } = this;
    this.#views.take(effect);
    if (effect.kind === "witness") world.askWitness(this, effect);
    if (effect.kind === "elected") note(world.hasWitness ? "a win under a record" : "a win under a list");
    // Other threads read the view between two effects.
    world.check();
  }
}

export class World {
  readonly dice: Dice;
  readonly hasWitness: boolean;
  readonly addresses = ["a", "b", "c", "d"];
  /** Two lists that differ by one voter. Any member may get either at any time. */
  readonly lists: readonly List[];
  readonly members: Member[] = [];
  readonly disks = new Map<string, SavedState>();
  /** Datagrams, which may arrive any number of times, and calls to the witness, which happen at most once. */
  readonly datagrams: (() => void)[] = [];
  readonly calls: (() => void)[] = [];
  /** The addresses that are cut off from the others, and those that are cut off from the witness. */
  side = new Set<string>();
  offline = new Set<string>();
  stored: WitnessRecord | null = null;
  time = 0;
  readonly #options: Partial<MemberConfig>;
  readonly #promptness: number;
  readonly #hasDisks: boolean;
  #boots = 0;

  constructor(readonly seed: number) {
    const dice = this.dice = new Dice(seed);
    this.hasWitness = seed % 2 === 1;
    this.#promptness = dice.pick([0.6, 0.9, 1]);
    this.#hasDisks = !this.hasWitness && dice.chance(0.3);
    this.lists = dice.pick([["abc"], ["abc"], ["abc", "abcd"], ["abc", "ab"]]).map((list) => ({
      addresses: [...list],
      clusterSize: list.length,
    }));
    if (!this.hasWitness && !this.lists.some(({ addresses }) => addresses.includes("d"))) this.addresses.pop();
    const founding = dice.pick(["quick", "patient"] as const);
    const witness = { outage: OUTAGE, shortOutage: OUTAGE, founding, place: dice.pick([undefined, "pod"]) };
    this.#options = this.hasWitness ? { witness } : { quarantine: dice.pick([TIMEOUT, "until-idle" as const]) };
    for (const address of this.addresses) this.start(address);
  }

  get running(): Member[] {
    return this.members.filter(({ state }) => state === "runs");
  }

  drawBoot(): string {
    return (++this.#boots).toString(16).padStart(16, "0");
  }

  /** Replaces the process at an address. */
  start(address: string): void {
    for (const former of this.running) if (former.address === address) this.end(former);
    const { witness } = this.#options;
    const isAlone = this.members.every(({ state }) => state === "gone");
    const own = witness && { witness: { ...witness, ownPlace: this.drawBoot() } };
    const member = new Member(this, address, { ...this.#options, ...own });
    const ends = { ...this.ends(), isAlone };
    this.members.push(member);
    if (this.#hasDisks) lease.loadState(member.kernel, { saved: this.disks.get(address) });
    member.step((kernel) => {
      if (witness === undefined) voters.takeVoters(kernel.context.voters.listed!, this.dice.pick(this.lists), false);
      else lease.freeGone(kernel, ends);
    });
  }

  end(member: Member): void {
    // With "until-idle", the next process at the address vouches that nothing uses a lease there.
    member.state = this.#options.quarantine === "until-idle" || this.dice.chance(0.6) ? "gone" : "ended";
  }

  /** What a host can prove now. */
  ends(): Ends {
    const hasProofs = this.#options.witness?.place === undefined;
    const placesOf = (wanted: string) =>
      this.members.filter(({ state }) => hasProofs && state === wanted).map(({ kernel }) =>
        kernel.context.voters.recorded?.place ?? ""
      );
    return { ended: placesOf("ended"), gone: placesOf("gone"), isAlone: false };
  }

  /** Only a patient cluster promises to survive the loss of its record. */
  deleteRecord(): void {
    if (this.#options.witness?.founding === "patient") this.stored = null;
  }

  /** Sends a datagram to one boot. `receive` gets the process, whenever it arrives. */
  send(from: Member, to: Member, receive: (receiver: Member) => void): void {
    const { boot } = to;
    const deliver = (): void => void (to.boot === boot && to.state === "runs" && receive(to));
    if (from === to || this.side.has(from.address) !== this.side.has(to.address)) return;
    this.datagrams.push(deliver);
    if (this.dice.chance(this.#promptness)) deliver();
  }

  askWitness(member: Member, { ticket, swap }: Extract<Effect, { kind: "witness" }>): void {
    if (this.offline.has(member.address)) return;
    this.calls.push(() => {
      if (swap !== undefined && isSameStored(swap.base, this.stored)) {
        if (swap.base?.sets.some(({ number }) => !swap.next.sets.some((set) => set.number === number))) {
          note("a dropped set");
        }
        if (swap.next.stood !== undefined) note("a wait's progress");
        this.stored = swap.next;
      }
      const { stored } = this;
      this.calls.push(() =>
        member.step(({ context }) => voters.takeFromWitness(context.voters.recorded!, stored, ticket))
      );
    });
  }

  /** Lets the witness catch up, or nearly. */
  serveCalls(): void {
    while (this.calls.length > 0 && this.dice.chance(this.#promptness)) {
      this.calls.splice(Math.floor(this.dice.unit() * this.calls.length), 1)[0]!();
    }
  }

  check(): void {
    for (const election of ELECTIONS) {
      const leaders = this.members.filter((member) => member.leads(election)).map(({ address }) => address);
      if (leaders.length > 1) {
        throw new Error(`seed ${this.seed}: ${leaders.join(" and ")} lead "${election}" at ${this.time} ms`);
      }
    }
  }
}
