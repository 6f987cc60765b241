/**
 * What all parts of a seed with jobs share: the plan, virtual time, the trace and the verdict.
 *
 * @module
 */

import { type MemoryNetwork, memoryNetwork } from "../../../src/testing/mod.ts";
import { type Check, Failure } from "../checkers/failure.ts";
import { Random } from "../world/random.ts";
import type { Spectator } from "../world/spectator.ts";
import { type JobPlan, SECOND } from "./plan.ts";

/** The wall time at which a memory network begins. */
export const EPOCH: number = Date.UTC(2100, 0);
/** For how long a fault of the store may still affect a member: a write lands late, or a call waits for its limit. */
export const AFTERMATH: number = 20 * SECOND;

/** A healthy store answers within this many ms. */
export const ANSWER = 10;

/** One start of a member. Times are in virtual ms, and Infinity until they have come. */
export interface Life {
  readonly name: string;
  readonly startedAt: number;
  /** By how much the wall clock of its jobs is ahead. */
  readonly skew: number;
  closedAt: number;
  crashedAt: number;
  /** The last time at which a fault of the store hit one of its calls. */
  troubledAt: number;
}

export class Scene {
  readonly plan: JobPlan;
  readonly network: MemoryNetwork;
  /** Each part draws its own numbers, so that one more call of the store does not change a seed's faults. */
  readonly random: Readonly<Record<"faults" | "members" | "store" | "work" | "operator", Random>>;
  /** How often each kind of event has occurred. */
  readonly counts: Record<string, number> = {};
  failure: Failure | undefined;
  isOver = false;
  /** When a member has last started. */
  lastStartAt = 0;
  readonly #spectator: Spectator | undefined;

  constructor(plan: JobPlan, spectator: Spectator | undefined) {
    this.plan = plan;
    this.network = memoryNetwork({ seed: plan.seed % 2 ** 32, delay: [1, 2] });
    const root = new Random(plan.seed ^ 0x10b5);
    const fork = (): Random => new Random(root.bits());
    this.random = { faults: fork(), members: fork(), store: fork(), work: fork(), operator: fork() };
    this.#spectator = spectator;
  }

  get now(): number {
    return this.network.now;
  }

  /** Whether the store has lost its records, which suspends the promises that rest on them. */
  get isFlushed(): boolean {
    return this.now >= this.plan.flushAt;
  }

  get isPeaceful(): boolean {
    return this.now >= this.plan.faultsEnd;
  }

  count(kind: string): void {
    this.counts[kind] = (this.counts[kind] ?? 0) + 1;
  }

  line(who: string, text: string): void {
    if (!this.isOver) this.#spectator?.line?.(this.now, who, text);
  }

  detail(who: string, text: string): void {
    if (this.#spectator?.verbose) this.line(who, text);
  }

  /** Ends the seed. It does not throw, because a job would take that for an error of its work or its store. */
  fail(check: Check, detail: string): void {
    if (this.isOver) return;
    this.failure = new Failure(this.now, check, detail);
    this.line("JUDGE", this.failure.message);
    this.isOver = true;
  }

  /** Never resolves once the seed is over, so that nothing starts while it is torn down. */
  async sleep(ms: number): Promise<void> {
    await this.network.sleep(Math.max(0, Math.round(ms)));
    if (this.isOver) await forever();
  }
}

export function forever(): Promise<never> {
  return new Promise(() => {});
}

/** Whether it has neither crashed nor begun to close. */
export function isUp({ closedAt, crashedAt }: Life): boolean {
  return closedAt === Infinity && crashedAt === Infinity;
}

export function seconds(ms: number): string {
  return `${ms / SECOND} s`;
}
