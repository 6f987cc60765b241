/**
 * Spreads the voters over machines, so that the loss of one machine takes as few of them as possible.
 *
 * @module
 */

import { UNKNOWN_MACHINE } from "../message/record.ts";
import type { Process } from "../voters/mod.ts";

/** A member that could vote. */
export interface Nominee {
  readonly voter: Process;
  /** See `RecordStatus`. */
  readonly machine: number;
  /** How long it has run, in ms. */
  readonly uptime: number;
  /** Whether it is in the current set. */
  readonly votes: boolean;
}

/** The voters of a cluster on two machines. A set outlives the loss of half of its voters, but not of more. */
const TWO_ON_EACH = 4;

/** Returns the host of an `ip:port`. */
export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":"));
}

/** Whether two members run on one machine. Their hosts decide unless both know their machines. */
function isSameMachine(one: Nominee, other: Nominee): boolean {
  if (one.machine !== UNKNOWN_MACHINE && other.machine !== UNKNOWN_MACHINE) return one.machine === other.machine;
  return hostOf(one.voter.address) === hostOf(other.voter.address);
}

/**
 * Picks `count` of the nominees, which come in the order of preference. One that has run for less than `probation` ms
 * only fills a vacancy, or a member in a crash loop would displace a voter at each start.
 */
export function spreadVoters(
  nominees: readonly Nominee[],
  count: number,
  { probation, mayBeEven }: { readonly probation: number; readonly mayBeEven: boolean },
): Nominee[] {
  const proven = nominees.filter(({ votes, uptime }) => votes || uptime >= probation);
  const even = fill([], proven, TWO_ON_EACH);
  const isOnTwo = even.length === TWO_ON_EACH && even.every((each) => neighboursOf(each, even) === TWO_ON_EACH / 2);
  return mayBeEven && isOnTwo ? even : fill(fill([], proven, count), nominees, count);
}

/** Whether no two of these voters are on different machines. */
export function isOnOneMachine(voters: readonly Nominee[]): boolean {
  return voters.every((each) => isSameMachine(voters[0]!, each));
}

/** Whether one machine holds more than half of the voters, so that its loss costs an outage. */
export function isLopsided(voters: readonly Nominee[]): boolean {
  return voters.some((each) => isInMajority(each, voters));
}

/** Leaves out the last voters of a machine that holds more than half, if that is a remedy. */
export function trimVoters(voters: readonly Nominee[]): readonly Nominee[] {
  const kept = [...voters];
  while (isLopsided(kept)) kept.splice(kept.findLastIndex((each) => isInMajority(each, kept)), 1);
  return kept.length > 0 ? kept : voters;
}

function isInMajority(voter: Nominee, voters: readonly Nominee[]): boolean {
  return 2 * neighboursOf(voter, voters) > voters.length;
}

/** Adds nominees to `chosen` until it has `count`, each from the machine that has the fewest so far. */
function fill(chosen: Nominee[], nominees: readonly Nominee[], count: number): Nominee[] {
  while (chosen.length < count) {
    let best: Nominee | undefined;
    let fewest = Infinity;
    for (const nominee of nominees) {
      const neighbours = chosen.includes(nominee) ? Infinity : neighboursOf(nominee, chosen);
      if (neighbours < fewest) [best, fewest] = [nominee, neighbours];
      if (fewest === 0) break;
    }
    if (best === undefined) break;
    chosen.push(best);
  }
  return chosen;
}

function neighboursOf(nominee: Nominee, chosen: readonly Nominee[]): number {
  return chosen.reduce((count, each) => count + Number(isSameMachine(each, nominee)), 0);
}
