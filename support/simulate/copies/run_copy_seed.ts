/**
 * One seed in which members with `peers` start on copies of their cluster's store. They are complete `Democracy`
 * objects, because the check of the store is not in the core.
 *
 * @module
 */

import type { Democracy } from "../../../mod.ts";
import type { Witness } from "../../../src/contracts/witness.ts";
import { type MemoryNetwork, memoryNetwork } from "../../../src/testing/mod.ts";
import { withEntropyOf } from "../../harness/entropy.ts";
import { type Check, Failure } from "../checkers/failure.ts";
import type { Outcome } from "../run_seed.ts";
import { Random } from "../world/random.ts";
import type { Spectator } from "../world/spectator.ts";

export const FIRST_SEED_WITH_COPIES = 6_000_000;

const SECOND = 1000;
const OUTAGE = 15 * SECOND;
/** The time between two looks at the leaders. */
const LOOK = 100;
/** How long a check may take, with slow stores and lost datagrams. */
const MAX_CHECK = 11 * SECOND;

type Texts = Map<string, string>;

/** One start of a member. */
interface Life {
  readonly source: string;
  readonly democracy: Democracy;
  readonly isOnCopy: boolean;
  /** How its connection to its store behaves. */
  link: "up" | "down" | "hanging";
  state: "running" | "stopped" | "refused";
}

/** Whether a seed of the sweep has copies. */
export function hasCopies(seed: number): boolean {
  return seed >= FIRST_SEED_WITH_COPIES;
}

/** Runs a seed. A violation is returned as an outcome, not thrown. Await it before the next one. */
export function runCopySeed(seed: number, spectator?: Spectator): Promise<Outcome> {
  return withEntropyOf(new Random(seed ^ 0xb007), () => new CopyScene(seed, spectator).play());
}

class CopyScene {
  readonly #seed: number;
  readonly #spectator: Spectator | undefined;
  readonly #random: Random;
  readonly #network: MemoryNetwork;
  readonly #original: Texts = new Map();
  readonly #sources: readonly string[];
  /** Some seeds list only two members, and the others are found by gossip and through the record. */
  readonly #peers: readonly string[];
  readonly #lives: Life[] = [];
  readonly #counts: Record<string, number> = {};
  #elections = 0;
  #steps = 0;

  constructor(seed: number, spectator: Spectator | undefined) {
    this.#seed = seed;
    this.#spectator = spectator;
    const random = this.#random = new Random(seed);
    this.#network = memoryNetwork({ seed, delay: [1, 3], loss: random.pick([0, 0, 0.05]) });
    this.#sources = Array.from({ length: random.whole(2, 5) }, (_, index) => `10.0.0.${index + 1}:7000`);
    this.#peers = this.#sources.slice(0, random.pick([2, 5]));
  }

  async play(): Promise<Outcome> {
    let failure: Failure | undefined;
    try {
      for (const source of this.#sources) this.#start(source, this.#original);
      await this.#settle();
      for (let round = 0; round < 3; round++) await this.#round();
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      failure = error;
    }
    const simulated = this.#network.now;
    await this.#network.close();
    return {
      seed: this.#seed,
      failure: failure && { check: failure.check, text: failure.message },
      simulated,
      steps: this.#steps,
      elections: this.#elections,
      handovers: 0,
      forgotten: 0,
      worst: 0,
      faults: this.#counts,
    };
  }

  /** Starts members on one copy, beside the cluster or in place of some of its members, and then repairs that. */
  async #round(): Promise<void> {
    const random = this.#random;
    if (random.chance(0.3)) await this.#deploy();
    const copy: Texts = random.chance(0.2) ? new Map() : new Map(this.#original);
    if (random.chance(0.3)) await this.#deploy();
    const isStaging = random.chance(0.5);
    // Members that are no longer listed, or most of them on the copy, would leave nobody to check against.
    const count = random.whole(1, Math.max(1, Math.floor((this.#sources.length - 1) / 2)));
    const replaced = isStaging ? [] : random.shuffle(this.#running().slice(1)).slice(0, count);
    await this.#stop(replaced);
    await this.#settle();
    const sources = isStaging ? ["10.0.9.1:7000", "10.0.9.2:7000"].slice(0, count) : replaced.map((it) => it.source);
    const fault = random.pick(["up", "up", "down", "hanging"] as const);
    const originals = this.#running();
    const copies = sources.map((source) => this.#start(source, copy));
    this.#note(isStaging ? "staging" : "replica on a copy", sources.join(" "));
    // The peers may be unable to prove anything, and a copy then joins unchecked.
    const troubled = fault === "up" ? [] : random.pick([originals, copies, originals.slice(1)]);
    for (const life of troubled) life.link = fault;
    if (troubled.length > 0) this.#note(`store ${fault}`, troubled.map((life) => life.source).join(" "));
    await this.#pass(MAX_CHECK);
    for (const life of troubled) life.link = "up";
    const unchecked = copies.find((life) => life.state === "running");
    if (unchecked !== undefined && troubled.length === 0) this.#fail("copy", `${unchecked.source} runs on a copy`);
    if (unchecked !== undefined) {
      this.#note("unchecked copy", unchecked.source);
      await this.#pass(3 * OUTAGE);
    }
    await this.#stop(copies.filter((life) => life.state === "running"));
    for (const { source } of replaced) this.#start(source, this.#original);
    await this.#settle();
  }

  async #deploy(): Promise<void> {
    this.#note("deploy", "");
    for (const life of this.#running()) {
      await this.#stop([life]);
      this.#start(life.source, this.#original);
      await this.#pass(this.#random.whole(1, 4) * SECOND);
    }
  }

  #start(source: string, texts: Texts): Life {
    const latency = this.#random.pick([2, 2, 40, 300]);
    const call = async <Result>(act: () => Result): Promise<Result> => {
      const { link } = life;
      await this.#network.sleep(link === "hanging" ? 60 * SECOND : latency);
      if (link !== "up") throw new Error(`The store is ${link}`);
      return act();
    };
    const witness: Witness = {
      read: (key) => call(() => texts.get(key)),
      swap: (key, expected, next) => call(() => texts.get(key) === expected && texts.set(key, next).has(key)),
    };
    const log = (text: string): void => {
      if (this.#spectator?.verbose) this.#spectator.line?.(this.#network.now, source, ` ${text}`);
    };
    const democracy = this.#network.join({
      cluster: "billing",
      secret: "one secret in both environments",
      peers: this.#peers,
      weight: this.#random.unit(),
      outage: OUTAGE,
      source,
      witness,
      logger: { debug() {}, info: log, warn: log, error: log },
    });
    const life: Life = { source, democracy, isOnCopy: texts !== this.#original, link: "up", state: "running" };
    democracy.on("elected", () => {
      this.#elections++;
      this.#spectator?.line?.(this.#network.now, source, " ELECTED");
    });
    democracy.on("error", (error) => {
      life.state = "refused";
      this.#note("refusal", `${source}: ${error.message}`);
    });
    this.#lives.push(life);
    return life;
  }

  async #stop(lives: readonly Life[]): Promise<void> {
    for (const life of lives) life.state = "stopped";
    const closed = Promise.all(lives.map(({ democracy }) => democracy.close()));
    let isClosed = false;
    void closed.then(() => isClosed = true);
    while (!isClosed) await this.#pass(LOOK);
  }

  /** Waits until all members on the original follow one of them. */
  async #settle(): Promise<void> {
    const isSettled = (): boolean => this.#running().every(({ democracy }) => democracy.leader() !== null);
    for (let waited = 0; !isSettled(); waited += SECOND) {
      if (waited > 4 * OUTAGE) this.#fail("convergence", "the members on the original have no leader");
      await this.#pass(SECOND);
    }
    await this.#pass(3 * SECOND);
  }

  async #pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= LOOK) {
      await this.#network.advance(LOOK);
      this.#steps++;
      const leaders = this.#lives.filter(({ democracy }) => democracy.isLeader()).map(({ source }) => source);
      if (leaders.length > 1) this.#fail("two-leaders", leaders.join(" and "));
      const wronged = this.#lives.find(({ state, isOnCopy }) => state === "refused" && !isOnCopy);
      if (wronged !== undefined) this.#fail("copy", `${wronged.source} is refused, although it is on the original`);
    }
  }

  /** Returns the running members on the original, in the order of their addresses. */
  #running(): Life[] {
    return this.#lives.filter(({ state, isOnCopy }) => state === "running" && !isOnCopy)
      .sort((one, other) => one.source.localeCompare(other.source));
  }

  #note(kind: string, detail: string): void {
    this.#counts[kind] = (this.#counts[kind] ?? 0) + 1;
    this.#spectator?.line?.(this.#network.now, "SCENE", `${kind} ${detail}`);
  }

  #fail(check: Check, detail: string): never {
    throw new Failure(this.#network.now, check, detail);
  }
}
