/**
 * Whole members that declare both jobs, and whose starts and ends a seed decides.
 *
 * @module
 */

import type { Democracy } from "../../../src/api/democracy.ts";
import type { Logger } from "../../../src/base/logger.ts";
import type { Fencing } from "../../../src/contracts/fencing.ts";
import { jobHostOf } from "../../../src/jobs/job_host.ts";
import type { Witness } from "../../../src/contracts/witness.ts";
import { JobError, runOnce, schedule } from "../../../src/jobs/mod.ts";
import type { History } from "./history.ts";
import { CLUSTER, patternOf, SECOND } from "./plan.ts";
import type { Safety } from "./safety.ts";
import { isUp, type Life, type Scene } from "./scene.ts";
import type { Store } from "./store.ts";
import { workOf } from "./work.ts";

const OUTAGE = 15 * SECOND;
/** Above the default, because pings take most of a seed's time. */
const INTERVAL = 300;

/** A member that has not ended. Its successor gets its `slot`, which is its address among fixed voters. */
export interface Member extends Life {
  readonly slot: number;
  readonly democracy: Democracy;
}

export class Members {
  readonly running = new Set<Member>();
  readonly #scene: Scene;
  readonly #store: Store;
  readonly #history: History;
  readonly #safety: Safety;
  readonly #witness: Witness;
  #starts = 0;

  constructor(scene: Scene, store: Store, history: History, safety: Safety) {
    this.#scene = scene;
    this.#store = store;
    this.#history = history;
    this.#safety = safety;
    this.#witness = scene.network.witness();
  }

  up(): Member[] {
    return [...this.running].filter(isUp);
  }

  start(slot: number): void {
    const scene = this.#scene;
    const { plan, random, network } = scene;
    scene.lastStartAt = scene.now;
    const life: Life = {
      name: `m${++this.#starts}`,
      startedAt: scene.now,
      skew: random.members.whole(-plan.spread / 2, plan.spread / 2),
      closedAt: Infinity,
      crashedAt: Infinity,
      troubledAt: -Infinity,
    };
    const store = this.#store.clientOf(life);
    const common = {
      id: life.name,
      cluster: CLUSTER,
      interval: INTERVAL,
      logger: this.#loggerOf(life),
      fencing: plan.hasFencing ? this.#fencing() : undefined,
    };
    const peers = Array.from({ length: plan.size }, (_, index) => addressOf(index));
    const witness = plan.voters === "shared" ? store : this.#witness;
    const democracy = plan.voters === "fixed"
      ? network.join({ ...common, source: addressOf(slot), peers, clusterSize: plan.size === 1 ? 1 : undefined })
      : network.join({ ...common, source: addressOf(this.#starts), witness, outage: OUTAGE });
    democracy.on("error", (error) => {
      if (life.crashedAt === Infinity) scene.fail("throws", `${life.name} has failed: ${error.stack}`);
    });
    skew(democracy, life.skew);
    this.#traceElections(democracy, life);
    const member: Member = Object.assign(life, { slot, democracy });
    this.running.add(member);
    scene.line(life.name, `starts, wall skew ${life.skew} ms`);
    void this.#declare(member, plan.voters === "shared" ? undefined : store);
  }

  async crash(member: Member): Promise<void> {
    this.#safety.look();
    this.#scene.line(member.name, "CRASHES");
    member.crashedAt = this.#scene.now;
    await this.#scene.network.crash(member.democracy);
    this.running.delete(member);
  }

  async close(member: Member): Promise<void> {
    this.#scene.line(member.name, "closes");
    member.closedAt = this.#scene.now;
    await member.democracy.close();
    this.#scene.line(member.name, "has closed");
    this.running.delete(member);
  }

  async #declare(member: Member, store: Witness | undefined): Promise<void> {
    const [scene, history, safety] = [this.#scene, this.#history, this.#safety];
    const { catchUp, rerun, patience, onceAt, retries, backoff, jitter } = scene.plan;
    const tick = workOf(scene, history, safety, member, "tick");
    const options = { store, patience, catchUp, rerun, retries, backoff, jitter };
    schedule(member.democracy, "tick", patternOf(scene.plan), tick, options);
    await scene.sleep(onceAt - scene.now);
    if (!isUp(member)) return;
    const migration = workOf(scene, history, safety, member, "migration");
    try {
      await runOnce(member.democracy, "migration", migration, { store, patience });
      scene.line(member.name, "runOnce resolves");
      safety.resolves(member);
    } catch (error) {
      if (!isUp(member)) return;
      scene.line(member.name, `runOnce rejects: ${error}`);
      if (!(error instanceof JobError)) scene.fail("throws", `runOnce rejects on ${member.name}: ${error}`);
    }
    history.settled.add(member);
  }

  #fencing(): Fencing {
    const { minted } = this.#history;
    return {
      mint: ({ term }) => {
        const token = Math.max(term, Math.max(...minted) + 1);
        minted.add(token);
        return Promise.resolve(token);
      },
    };
  }

  /** The elections of jobs have no public handle. */
  #traceElections(democracy: Democracy, life: Life): void {
    const host = jobHostOf(democracy)!;
    const { enter } = host;
    host.enter = (election, runs, target) => {
      const dispatchEvent = (event: Event): void => {
        target.dispatchEvent(event);
        if (event.type === "elected") {
          this.#scene.count("elected");
          this.#scene.line(life.name, `ELECTED in ${election}`);
        } else if (event.type === "resigned") {
          this.#scene.line(life.name, `RESIGNED in ${election}: ${(event as CustomEvent).detail.reason}`);
        }
      };
      return enter(election, runs, { dispatchEvent });
    };
  }

  #loggerOf(life: Life): Logger {
    const scene = this.#scene;
    const warn = (text: string): void => {
      if (life.crashedAt < Infinity) return;
      this.#history.warnings.push(text);
      scene.line(life.name, `warns: ${text.split("\n")[0]}`);
    };
    return { debug() {}, info() {}, warn, error: warn };
  }
}

function addressOf(index: number): string {
  return `10.0.0.1:${7000 + index}`;
}

/** A memory network has one wall clock, so only the jobs' view of it can differ. */
function skew(democracy: Democracy, ms: number): void {
  const host = jobHostOf(democracy)!;
  const { clock } = host;
  const skewed: typeof clock = {
    now: () => clock.now(),
    wall: () => clock.wall() + ms,
    after: (...args) => clock.after(...args),
    jitter: () => clock.jitter(),
  };
  Object.assign(host, { clock: skewed });
}
