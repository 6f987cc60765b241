/**
 * A linearizable store, and the ways in which it fails its members.
 *
 * @module
 */

import type { Witness } from "../../../src/contracts/witness.ts";
import type { JobRecord } from "../../../src/jobs/records/record.ts";
import type { History } from "./history.ts";
import { CLUSTER, type JobName, JOBS } from "./plan.ts";
import { EPOCH, forever, type Life, type Scene, seconds } from "./scene.ts";

export const STORE_FAULTS = ["away", "hanging", "slow", "unanswered", "late"] as const;

/** An `unanswered` call takes effect and then fails. A `late` one fails first, and takes effect after `ms`. */
export interface StoreFault {
  readonly kind: typeof STORE_FAULTS[number];
  readonly calls: "reads" | "writes" | "calls";
  /** Undefined for all members. */
  readonly victim: Life | undefined;
  /** The share of those calls that it hits. */
  readonly share: number;
  readonly ms: number;
}

export class Store {
  readonly faults = new Set<StoreFault>();
  readonly #texts = new Map<string, string>();
  readonly #scene: Scene;
  readonly #history: History;

  constructor(scene: Scene, history: History) {
    this.#scene = scene;
    this.#history = history;
  }

  /** The store as one member reaches it. */
  clientOf(life: Life): Witness {
    return {
      read: (key) => {
        const answer = this.#call(life, "reads", () => this.#read(life, key));
        const onAnswer = (text: string | undefined): void => {
          const { now } = this.#scene;
          if (text !== undefined && jobAt(key) !== undefined) this.#history.addRead(life, JSON.parse(text), now);
        };
        answer.then(onAnswer, () => {});
        return answer;
      },
      swap: (key, expected, next) =>
        this.#call(life, "writes", (isTroubled) => this.#swap(life, key, expected, next, isTroubled)),
    };
  }

  /** Spares the record of the voters, whose loss can cause two leaders. */
  flush(): void {
    for (const key of this.#texts.keys()) if (key !== CLUSTER) this.#texts.delete(key);
  }

  async #call<Result>(life: Life, calls: StoreFault["calls"], act: (isTroubled: boolean) => Result): Promise<Result> {
    const scene = this.#scene;
    const random = scene.random.store;
    if (life.crashedAt < Infinity) return forever();
    const fault = [...this.faults].find(({ victim = life, calls: hit, share }) =>
      victim === life && (hit === calls || hit === "calls") && random.chance(share)
    );
    if (fault !== undefined) life.troubledAt = scene.now;
    const fail = (): Promise<never> => random.chance(0.3) ? forever() : Promise.reject(new Error("connection reset"));
    const delay = fault?.kind === "slow" ? fault.ms : random.whole(2, 10);
    const there = delay * random.unit();
    if (fault?.kind === "hanging") return forever();
    await scene.sleep(there);
    if (fault?.kind === "away") throw new Error("connection refused");
    if (fault?.kind === "late") {
      void scene.sleep(fault.ms).then(() => act(true));
      return fail();
    }
    const result = act(fault !== undefined);
    await scene.sleep(delay - there);
    if (life.crashedAt < Infinity) return forever();
    return fault?.kind === "unanswered" ? fail() : result;
  }

  #read(life: Life, key: string): string | undefined {
    this.#scene.detail(life.name, `reads ${key}`);
    return this.#texts.get(key);
  }

  #swap(life: Life, key: string, expected: string | undefined, next: string, isTroubled: boolean): boolean {
    const isStored = this.#texts.get(key) === expected;
    if (isStored) this.#texts.set(key, next);
    this.#scene.detail(life.name, `${isStored ? "writes" : "fails to write"} ${key}: ${next}`);
    const job = jobAt(key);
    if (job === undefined) return isStored;
    const record: JobRecord | undefined = isStored ? JSON.parse(next) : undefined;
    if (record !== undefined) this.#scene.line(life.name, `records ${job}: ${describeStored(record)}`);
    this.#history.addSwap({ job, time: this.#scene.now, writer: life, record, isTroubled });
    return isStored;
  }
}

function jobAt(key: string): JobName | undefined {
  return JOBS.find((name) => key === `${CLUSTER}/jobs/${name}`);
}

function describeStored({ last, lease }: JobRecord): string {
  if (last === null) return "no run";
  const firing = last.at === null ? "" : `${seconds(last.at - EPOCH)} `;
  const leased = lease === undefined ? "" : `, lease ${JSON.stringify(lease)}`;
  return `${firing}${last.outcome}${
    last.isCancelled ? " and cancelled" : ""
  } on ${last.runner}, attempt ${last.attempt}${leased}`;
}
