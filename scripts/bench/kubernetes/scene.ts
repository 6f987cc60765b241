/**
 * What the scenes of faults and of load have in common.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";
import type { Fleet } from "../../../support/kubernetes/pods/fleet.ts";
import type { Placement } from "../../../support/kubernetes/pods/pod.ts";
import type { Template } from "../../../support/kubernetes/pods/templates.ts";
import type { Effort } from "../effort.ts";
import type { AuditLog } from "./audit_log.ts";

/** The numbers of pods. */
export const SIZES: readonly number[] = [1, 2, 3, 10];

/** A fleet of either system. */
export interface Stage {
  readonly fleet: Fleet;
  readonly template: Template;
  readonly size: number;
  readonly effort: Effort;
  readonly audit: AuditLog;
}

/** The titles of the tables. */
export const TITLES = {
  load: "In a minute",
  leaderless: "Seconds without a leader",
  unready: "Seconds without a ready pod",
  rollout: "Seconds that a rollout takes",
} as const;

/** One of the tables. */
export type Table = keyof typeof TITLES;

/** For each table that a scene appears in, a figure for each of its rows. */
export type Figures = Partial<Record<Table, readonly number[]>>;

/** One experiment on a fresh fleet. */
export interface Scene {
  readonly name: string;
  /** The titles of its figures. */
  readonly rows: readonly string[];
  /** The fewest pods with which it makes sense. */
  readonly least?: number;
  /** The URL of a module with work for the members. client-go then has no turn. */
  readonly application?: string;
  /** Starts the pods. By default, each has a node to itself, and they settle. */
  prepare?(stage: Stage): Promise<void>;
  measure(stage: Stage): Promise<Figures>;
}

/** The age at which a cluster has its long outage, in ms. */
const SETTLED = 135_000;
/** client-go's `RetryPeriod`, in ms. A fault should come at any point of it. */
const RETRY_PERIOD = 2000;

/** Returns the smallest majority of `size`. */
export function mostOf(size: number): number {
  return Math.floor(size / 2) + 1;
}

/** Starts the pods one by one, each where `place` says, and lets them settle. */
export async function settle(
  { fleet, template, size, effort }: Stage,
  place?: (index: number) => Partial<Placement>,
): Promise<void> {
  for (let index = 0; index < size; index++) {
    await fleet.addReady(template, place?.(index));
    await fleet.leader();
  }
  await sleep(effort.ms(SETTLED + RETRY_PERIOD * Math.random()));
}
