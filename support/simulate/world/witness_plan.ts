/**
 * The parameters of a simulated witness, and of the members that use it. Times are in ms.
 *
 * @module
 */

import type { WitnessConfig } from "../../../src/core/input.ts";

/** Seeds and walks have a witness from this number on. */
export const FIRST_SEED_WITH_WITNESS = 2_000_000;

/** From this one on, the host proves ends too. */
export const FIRST_SEED_WITH_PROOFS = 3_000_000;

/** From this one on, members share hosts, choose between two outages, and get proofs only from their own host. */
export const FIRST_SEED_WITH_HOSTS = 4_000_000;

/** From this one on, no datagram passes between some groups of machines, and only some members have work. */
export const FIRST_SEED_WITH_ISLANDS = 4_500_000;

/** How requests and answers travel. */
export interface Service {
  /** The share of requests that is lost, and the share of answers. */
  readonly loss: number;
  /** Each way takes up to `usual`, except for the share `slow`, which takes up to `worst`. */
  readonly usual: number;
  readonly slow: number;
  readonly worst: number;
}

/** The probabilities with which a member acts on a tick if only the safety rules restrain it. */
export interface Mood {
  readonly read: number;
  readonly append: number;
  readonly retire: number;
  readonly notice: number;
  readonly clear: number;
  readonly blank: number;
  /** That of sending a request of the real policy. */
  readonly obey: number;
  /** How many of the ways to choose voters it uses. */
  readonly shapes: number;
}

/** A cluster with a witness. */
export interface WitnessPlan {
  /** How many of the machines are listed at first. */
  readonly size: number;
  /** Each process draws its options from these. No timeout is above that of the world. */
  readonly timeouts: readonly number[];
  readonly outages: readonly Pick<WitnessConfig, "outage" | "shortOutage">[];
  readonly founding: WitnessConfig["founding"];
  /** Whether a restart in the same pod proves the end of the earlier process. */
  readonly hasPlaces: boolean;
  /** Present if the host proves the end of every process instead: the longest time that a proof takes. */
  readonly proofDelay?: number;
  /** Whether no such proof is lost. */
  readonly areProofsSure?: boolean;
  /** Whether a member learns at its start that no other runs, as with `local()`. Defaults to true without `hosts`. */
  readonly isOneHost?: boolean;
  /** Whether members have no discovery, and find each other only through the record. */
  readonly isOnlyDiscovery?: boolean;
  /** Present if members have `adaptiveOutage`: the host of each machine, by index. Undefined if it is unknown. */
  readonly hosts?: readonly (string | undefined)[];
  /** Present if discovery tells zones: that of each member, by address. */
  readonly zones?: Readonly<Record<string, string>>;
  /** Whether members have a secret. Without one they trust only those that discovery lists. */
  readonly sealed: boolean;
  /** The longest time that discovery takes to tell a member of a change. */
  readonly discovery: number;
  /** The service in the absence of faults. */
  readonly service: Service;
  /** Whether the record may be deleted. */
  readonly erases: boolean;
  /** Present if members read and write at random while the faults last. */
  readonly mood?: Mood;
  /** Without the check `dropped-set`, a run goes on until two members lead. Defaults to true. */
  readonly checksLemma?: boolean;
}

/** The witness of a local network. */
export const PROMPT_SERVICE: Service = { loss: 0, usual: 10, slow: 0, worst: 0 };

/** Returns the longest outage that any member has. */
export function longestOutage({ outages }: WitnessPlan): number {
  return Math.max(...outages.map(({ outage }) => outage));
}
