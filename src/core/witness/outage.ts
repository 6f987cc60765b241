/**
 * Which outage a set of voters gets, and why. The outage is two times in one: how long a leader goes on without the
 * witness, and how long the others wait before they replace voters that have vanished together. So a set gets the long
 * outage only if its voters are unlikely to vanish together, and otherwise the short one.
 *
 * The two times cannot differ. A leader that is cut off from everything sees only a witness that is away, so whoever
 * replaces it must wait for as long as it may go on leading. Recovery takes up to a third longer if the voters had just
 * come back from an earlier silence, because members pause between two attempts to replace them.
 *
 * Each rule here changes a cell of `tests/protocol/events/table.txt`.
 *
 * @module
 */

import type { OutageFixedBy, WitnessConfig } from "../input.ts";
import { hostOf, isInOneDomain, isLopsided, type Nominee } from "./domains.ts";

/** All that the outage of a set depends on. Times are in ms. */
export interface Circumstances {
  readonly config: Pick<WitnessConfig, "outage" | "shortOutage" | "outageFixedBy" | "isAdaptive">;
  readonly voters: readonly Nominee[];
  /** How long each member has run, whether it votes or not. Members that are leaving are left out. */
  readonly uptimes: readonly number[];
  /** The addresses of the members that the platform is about to kill. */
  readonly terminating: readonly string[];
  /** Whether a peer reaches the witness but has not reached the voters for a while. See `cut_off.ts`. */
  readonly isPeerCutOff: boolean;
  /** Whether most members have been new so often that the outage stays short for now. See `damping.ts`. */
  readonly isDamped: boolean;
}

/** Why the voters may soon vanish together, or why another member may have to replace them. */
type Risk =
  /** No member stays. Those that still vote are only finishing their work. */
  | "leaving"
  | "one-voter"
  /** All voters run in one failure domain. */
  | "one-domain"
  /** A member reaches the witness but not the voters, so it can take over only after an outage. */
  | "cut-off"
  /** Most members are new. They may belong to a rollout that fails, or that is about to replace all others. */
  | "new-members"
  /** The voters that are not new run in one failure domain. */
  | "new-voters"
  /** One failure domain holds most voters. */
  | "lopsided"
  /** The platform is about to kill a voter. No signal may reach it before that. */
  | "terminating"
  /** Most members have been new again and again. */
  | "damped";

/** Why a set gets its outage. Only `"settled"` and `"several-voters"` give the long one in place of the short one. */
export type OutageReason = OutageFixedBy | Risk | "settled" | "several-voters";

/** An outage in ms, and its reason. */
export interface OutageChoice {
  readonly outage: number;
  readonly reason: OutageReason;
}

/** Returns the outage for a set. If several reasons apply, it names the first. */
export function chooseOutage(circumstances: Circumstances): OutageChoice {
  const { outage, shortOutage, outageFixedBy, isAdaptive } = circumstances.config;
  if (outageFixedBy !== undefined) return { outage, reason: outageFixedBy };
  const risk = riskOf(circumstances);
  if (risk !== undefined) return { outage: shortOutage, reason: risk };
  return { outage, reason: isAdaptive ? "settled" : "several-voters" };
}

function riskOf({ config, voters, uptimes, terminating, isPeerCutOff, isDamped }: Circumstances): Risk | undefined {
  if (uptimes.length === 0) return "leaving";
  if (voters.length === 1) return "one-voter";
  // Without `adaptiveOutage`, only the addresses tell where members run, and their uptimes do not count.
  if (!config.isAdaptive) return isPeerCutOff && isOnOneHost(voters) ? "cut-off" : undefined;
  if (!isSettled(voters, uptimes, config.outage)) {
    if (isInOneDomain(voters)) return "one-domain";
    return areMostNew(uptimes, config.outage) ? "new-members" : "new-voters";
  }
  if (isPeerCutOff) return "cut-off";
  if (isLopsided(voters)) return "lopsided";
  if (voters.some(({ voter }) => terminating.includes(voter.address))) return "terminating";
  return isDamped ? "damped" : undefined;
}

/** Whether most members have run for `age` ms, and such members vote in more than one failure domain. */
export function isSettled(voters: readonly Nominee[], uptimes: readonly number[], age: number): boolean {
  return !areMostNew(uptimes, age) && !isInOneDomain(voters.filter(({ uptime }) => uptime >= age));
}

/** Whether at least half of the members have run for less than `age` ms. */
export function areMostNew(uptimes: readonly number[], age: number): boolean {
  return 2 * uptimes.filter((uptime) => uptime < age).length >= uptimes.length;
}

function isOnOneHost(voters: readonly Nominee[]): boolean {
  return new Set(voters.map(({ voter }) => hostOf(voter.address))).size === 1;
}
