/**
 * The faults of a seed with jobs. Each one mends itself, when the faults end at the latest.
 *
 * @module
 */

import type { Random } from "../world/random.ts";
import { type History, isActive } from "./history.ts";
import type { Member, Members } from "./members.ts";
import { type FaultKind, SECOND } from "./plan.ts";
import { isUp, type Scene, seconds } from "./scene.ts";
import { type Store, STORE_FAULTS, type StoreFault } from "./store.ts";

export class Faults {
  readonly #scene: Scene;
  readonly #random: Random;
  readonly #members: Members;
  readonly #store: Store;
  readonly #history: History;
  /** The latest partition, which replaces any earlier one. */
  #sides: Member[][] = [];
  #pending = 0;

  constructor(scene: Scene, members: Members, store: Store, history: History) {
    this.#scene = scene;
    this.#random = scene.random.faults;
    this.#members = members;
    this.#store = store;
    this.#history = history;
  }

  /** Whether all faults are mended, and every member that has ended has a successor. */
  get areOver(): boolean {
    return this.#scene.isPeaceful && this.#pending === 0;
  }

  async unleash(): Promise<void> {
    const scene = this.#scene;
    const { plan } = scene;
    const random = this.#random;
    if (plan.slowness > 0) return await this.#slowDown();
    if (plan.hasHangingWriter) return await this.#hangWrites();
    if (plan.siege !== undefined) return await this.#besiege();
    if (plan.flushAt < Infinity) void this.#flush();
    for (;;) {
      await scene.sleep(random.exponential(plan.pace));
      if (scene.isPeaceful) return;
      if (this.#members.up().length === 0) continue;
      this.#pending += 1;
      void this.#inject(random.pick(plan.faults)).then(() => this.#pending -= 1);
    }
  }

  #inject(kind: FaultKind): Promise<unknown> {
    const random = this.#random;
    const victims = (): Member[] => random.chance(0.2) ? this.#members.up() : [this.#victim()];
    this.#scene.count(kind);
    switch (kind) {
      case "crash":
      case "close":
        return Promise.all(victims().map((member) => this.#replace(member, kind, this.#duration())));
      case "deploy":
        return this.#deploy();
      case "partition":
        return this.#partition();
      case "loss":
        return this.#lose();
      case "store":
        return this.#trouble(random.chance(0.4) ? undefined : this.#victim(), this.#duration());
    }
  }

  /** Prefers a member that runs a job, or has run the last. */
  #victim(): Member {
    const random = this.#random;
    const { runs } = this.#history;
    const up = this.#members.up();
    const aims = [...runs.filter(isActive), ...runs.slice(-1)].map(({ life }) => life);
    const runners = up.filter((member) => aims.includes(member));
    return random.pick(runners.length > 0 && random.chance(0.7) ? runners : up);
  }

  /** About an election's lease, within a record's lease, or beyond it. */
  #duration(): number {
    const random = this.#random;
    const [least, most] = random.pick([[0.2, 2], [2, 12], [12, 35]] as const);
    return random.whole(least * SECOND, most * SECOND);
  }

  #wait(ms: number): Promise<void> {
    return this.#scene.sleep(Math.min(ms, this.#scene.plan.faultsEnd - this.#scene.now));
  }

  async #replace(member: Member, end: "crash" | "close", downtime: number): Promise<void> {
    await this.#members[end](member);
    await this.#wait(downtime);
    this.#members.start(member.slot);
  }

  async #deploy(): Promise<void> {
    const scene = this.#scene;
    for (const member of this.#members.up()) {
      if (scene.isPeaceful || !isUp(member)) continue;
      if (scene.plan.voters === "fixed") await this.#replace(member, "close", 0);
      else {
        this.#members.start(member.slot);
        await this.#members.close(member);
      }
      await this.#wait(this.#random.whole(0, 3 * SECOND));
    }
  }

  async #partition(): Promise<void> {
    const scene = this.#scene;
    const { network } = scene;
    const random = this.#random;
    const up = this.#members.up();
    const victim = this.#victim();
    const alone = [[victim]];
    const sides = random.pick([alone, alone, up.map((member) => [member]), [up.filter(() => random.chance(0.5))]]);
    this.#sides = sides;
    network.partition(...sides.map((side) => side.map(({ democracy }) => democracy)));
    scene.line("network", `cuts off ${sides.map((side) => `[${side.map(({ name }) => name)}]`).join(" ")}`);
    const ms = this.#duration();
    // Only a runner without both loses its job while it lives.
    if (sides === alone && random.chance(0.5)) void this.#trouble(victim, ms);
    await this.#wait(ms);
    if (this.#sides !== sides) return;
    network.heal();
    scene.line("network", "heals");
  }

  async #lose(): Promise<void> {
    const scene = this.#scene;
    const loss = this.#random.pick([0.1, 0.3, 0.6]);
    scene.network.set({ loss });
    scene.line("network", `loses ${100 * loss} %`);
    await this.#wait(this.#duration());
    scene.network.set({ loss: 0 });
    scene.line("network", "loses nothing");
  }

  async #besiege(): Promise<void> {
    const scene = this.#scene;
    const random = this.#random;
    this.#pending += 1;
    for (; !scene.isPeaceful; await this.#wait(random.whole(SECOND, 5 * SECOND))) {
      const run = this.#history.runsOf("tick").find(isActive);
      const runner = this.#members.up().find((member) => member === run?.life);
      if (runner === undefined) continue;
      const kind = random.pick(scene.plan.siege!);
      scene.count(kind);
      await (kind === "outage" ? this.#cutOff(runner) : this.#replace(runner, kind, 0));
    }
    this.#pending -= 1;
  }

  /** The store is away for all. A runner that reached its voters would not need it. */
  async #cutOff(runner: Member): Promise<void> {
    const { network } = this.#scene;
    const ms = this.#random.whole(15 * SECOND, 25 * SECOND);
    network.partition([runner.democracy]);
    await this.#impose({ kind: "away", calls: "calls", victim: undefined, share: 1, ms: 0 }, ms);
    network.heal();
  }

  #slowDown(): Promise<void> {
    const { slowness, faultsEnd } = this.#scene.plan;
    const calls = this.#random.pick(["calls", "reads", "writes"] as const);
    return this.#impose({ kind: "slow", calls, victim: undefined, share: 1, ms: slowness }, faultsEnd);
  }

  /** It begins between two runs, because a runner that cannot record its outcome may keep the job. */
  async #hangWrites(): Promise<void> {
    const scene = this.#scene;
    await scene.sleep(1.75 * scene.plan.period);
    const victim = this.#history.runsOf("tick").at(-1)!.life;
    scene.count("hanging writer");
    await this.#impose({ kind: "hanging", calls: "writes", victim, share: 1, ms: 0 }, Infinity);
  }

  #trouble(victim: Member | undefined, ms: number): Promise<void> {
    const random = this.#random;
    const kind = random.pick(STORE_FAULTS);
    const isOfWrites = kind === "unanswered" || kind === "late";
    const fault: StoreFault = {
      kind,
      calls: isOfWrites ? "writes" : random.pick(["calls", "calls", "reads", "writes"] as const),
      victim,
      share: random.pick([1, 1, 0.5]),
      ms: random.whole(200, kind === "late" ? 18 * SECOND : 9 * SECOND),
    };
    return this.#impose(fault, ms);
  }

  async #impose(fault: StoreFault, ms: number): Promise<void> {
    const scene = this.#scene;
    const { kind, victim } = fault;
    const by = kind === "slow" || kind === "late" ? ` by ${seconds(fault.ms)}` : "";
    const text = `${kind}${by} for ${100 * fault.share} % of the ${fault.calls} of ${victim?.name ?? "all"}`;
    scene.count(`store ${kind}`);
    scene.line("store", `is ${text}`);
    const span = { from: scene.now, to: Infinity };
    if (kind === "hanging" && victim === undefined && fault.calls !== "reads") {
      this.#history.hangsOfAllWrites.push(span);
    }
    this.#store.faults.add(fault);
    await this.#wait(ms);
    span.to = scene.now;
    this.#store.faults.delete(fault);
    scene.line("store", `is no longer ${text}`);
  }

  async #flush(): Promise<void> {
    await this.#scene.sleep(this.#scene.plan.flushAt - this.#scene.now);
    this.#store.flush();
    this.#scene.count("flush");
    this.#scene.line("store", "is FLUSHED");
  }
}
