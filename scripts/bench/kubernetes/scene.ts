/**
 * What the scenes of faults and of load have in common.
 *
 * @module
 */

import { sleep } from "../../../tests/support/harness/waiting.ts";
import type { Fleet } from "../../../tests/support/kubernetes/pods/fleet.ts";
import type { Template } from "../../../tests/support/kubernetes/pods/templates.ts";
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
  /** Returns a figure for each row. */
  measure(stage: Stage): Promise<readonly string[]>;
}

/** The age at which a cluster has its long outage, in ms. */
const SETTLED = 135_000;
/** client-go's `RetryPeriod`, in ms. A fault should come at any point of it. */
const RETRY_PERIOD = 2000;

/** Returns the smallest majority of `size`. */
export function mostOf(size: number): number {
  return Math.floor(size / 2) + 1;
}

/** Starts the pods one by one, and lets them settle. The first `crowded` share a node. */
export async function settle({ fleet, template, size, effort }: Stage, crowded = 0): Promise<void> {
  for (let index = 0; index < size; index++) {
    await fleet.addReady(template, index < crowded ? "crowded" : undefined);
    await fleet.leader();
  }
  await sleep(effort.ms(SETTLED + RETRY_PERIOD * Math.random()));
}
