/**
 * The parameters of a simulated cluster.
 *
 * @module
 */

import type { InputEvent } from "../../../src/core/input.ts";
import type { MachinePlan } from "./machine.ts";
import type { Weather } from "./network.ts";
import type { WitnessPlan } from "./witness_plan.ts";

/** A cluster to simulate. */
export interface WorldPlan {
  readonly seed: number;
  readonly machines: readonly MachinePlan[];
  readonly interval: number;
  readonly timeout: number;
  readonly drift: number;
  /** The most by which a clock runs fast or slow, as a fraction. Defaults to 0. */
  readonly slew?: number;
  /** How long aborted work may take to end, in ms. If undefined, members have no work and no `update`. */
  readonly work?: number;
  /** Whether lists name the member that receives them, and name the voters even if all vote. Defaults to the former. */
  readonly lists?: { readonly namesSelf: boolean; readonly namesVoters: boolean };
  readonly quorum: "majority" | "none" | number;
  /** How long a heavier member must be healthy before it preempts the leader, in ms. Undefined disables preemption. */
  readonly preemptAfter: number | undefined;
  /** How long a started member withholds its vote, in ms, or `"until-idle"`. Defaults to `timeout`. */
  readonly quarantine?: number | "until-idle";
  /** An optional external token far ahead of all clocks. Terms are consecutive from there. */
  readonly base?: number;
  /** Whether members keep their votes on disk. Defaults to false. */
  readonly disks?: boolean;
  /** Present if a witness records the voters. */
  readonly witness?: WitnessPlan;
  readonly weather: Weather;
  /** Datagrams buffered for a stopped machine. The rest are dropped. */
  readonly socketBuffer: number;
  /** Maximum tick delay under normal conditions, in ms. */
  readonly lateness: number;
  /** The named elections. Each member enters most of them. Defaults to none. */
  readonly elections?: readonly string[];
  /** Who enters most of them as shards: all members, or all but the first, as in an upgrade. Defaults to nobody. */
  readonly shards?: "all" | "mixed";
  /** One in this many steps is checked. Small clusters check every step by default. */
  readonly pace?: number;
  /** Bytes of gossip per datagram. Defaults to the space in a default-sized datagram. */
  readonly rumorBytes?: number;
}

/** Returns the longest true time, in ms, that a member may need to count `ms` and notice it. */
export function slowly({ slew = 0 }: WorldPlan, ms: number): number {
  return ms * Math.max(1.02, 1.01 / (1 - slew));
}

/** Returns the input with which a member enters a named election. Most rank by hash and rebalance. */
export function entryTo({ elections = [], shards }: WorldPlan, election: string, index: number): InputEvent {
  const place = elections.indexOf(election);
  const [byWeight, rebalances] = [place % 4 === 1, place % 5 !== 2];
  const isShard = !byWeight && rebalances && (shards === "all" || (shards === "mixed" && index > 0));
  return { kind: "enter", election, byWeight, rebalances, ...(isShard && { isShard }) };
}

/** Returns the named elections that a member enters: the first, and two thirds of the rest. */
export function entriesOf({ elections = [] }: WorldPlan, index: number): string[] {
  return elections.filter((_, place) => place === 0 || (place + index) % 3 !== 0);
}
