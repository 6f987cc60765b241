/**
 * The parameters of a simulated cluster.
 *
 * @module
 */

import type { MachinePlan } from "./machine.ts";
import type { Weather } from "./network.ts";

/** A cluster to simulate. */
export interface WorldPlan {
  readonly seed: number;
  readonly machines: readonly MachinePlan[];
  readonly interval: number;
  readonly timeout: number;
  readonly drift: number;
  readonly quorum: "majority" | "none" | number;
  /** How long a heavier member must be healthy before it preempts the leader, in ms. Undefined disables preemption. */
  readonly preemptAfter: number | undefined;
  /** How long a started member withholds its vote, in ms, or `"until-idle"`. Defaults to `timeout`. */
  readonly quarantine?: number | "until-idle";
  /** An optional external token far ahead of all clocks. Terms are consecutive from there. */
  readonly base?: number;
  /** Whether members keep their votes on disk. Defaults to false. */
  readonly disks?: boolean;
  readonly weather: Weather;
  /** Datagrams buffered for a stopped machine. The rest are dropped. */
  readonly socketBuffer: number;
  /** Maximum tick delay under normal conditions, in ms. */
  readonly lateness: number;
  /** Whether failure detection uses Lifeguard rather than plain SWIM. Defaults to true. */
  readonly lifeguard?: boolean;
  /** The named elections. Each member enters most of them. Defaults to none. */
  readonly elections?: readonly string[];
  /** One in this many steps is checked. Small clusters check every step by default. */
  readonly pace?: number;
  /** Bytes of gossip per datagram. Defaults to the space in a default-sized datagram. */
  readonly rumorBytes?: number;
}
