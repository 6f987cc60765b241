/**
 * The voter set as an immutable value, and all quorum arithmetic.
 *
 * @module
 */

import { hashOf } from "../util/hash.ts";
import { empty } from "../util/small_set.ts";

/** The option `quorum`. */
export type QuorumRule = "majority" | "none" | number;

/** A group of voters, and how many of their votes a leader needs. */
export interface Configuration {
  readonly addresses: readonly string[];
  /** With a witness, the only process whose vote counts at each of the addresses. */
  readonly boots?: readonly string[];
  /** The number of voters. The addresses of some may be unknown. */
  readonly size: number;
  readonly needed: number;
}

/** Returns how many of `size` voters make a quorum. It is more than half, so any two overlap, unless it is `"none"`. */
export function quorumOf(rule: QuorumRule, size: number): number {
  if (rule === "none") return 1;
  const majority = Math.floor(size / 2) + 1;
  return rule === "majority" ? majority : Math.max(rule, majority);
}

/** Returns the fewest of `size` voters that include one of every majority. */
export function halfOf(size: number): number {
  return Math.ceil(size / 2);
}

/** Returns the configuration with these voters. Its size is `leastSize` if fewer addresses than that are known. */
export function configurationOf(rule: QuorumRule, addresses: readonly string[], leastSize: number): Configuration {
  const size = Math.max(leastSize, addresses.length);
  return { addresses, size, needed: quorumOf(rule, size) };
}

/** What a record says about the leases under its current set. See `RecordedSet`. */
export interface Bounds {
  readonly timeout: number;
  readonly outage: number;
  /** A new term must be above this one. The voters that remember the terms up to it may be gone. */
  readonly floor: number;
}

/** Voters that come from a list, and not from a witness's record, put no bounds on leases. */
const NO_BOUNDS: Bounds = { timeout: Infinity, outage: Infinity, floor: 0 };

interface Timed {
  readonly now: number;
}

/** Reused, because leases are counted for every answer. */
const sorted: Timed[] = [];

/**
 * The current voters, and the outgoing ones on which another member's lease may still rest. A quorum is a quorum of
 * every configuration, as in Raft's joint consensus.
 */
export class VoterSet {
  /**
   * Grows with every change of the set. Each member counts for itself, so versions of two members are not comparable.
   */
  readonly version: number;
  readonly current: Configuration;
  readonly outgoing: readonly Configuration[];
  readonly bounds: Bounds;
  /** The voters of all configurations. */
  readonly addresses: ReadonlySet<string>;
  readonly #current: ReadonlySet<string>;

  constructor(
    version: number,
    current: Configuration,
    outgoing: readonly Configuration[] = [],
    bounds: Bounds = NO_BOUNDS,
  ) {
    this.version = version;
    this.current = current;
    this.outgoing = outgoing;
    this.bounds = bounds;
    this.#current = new Set(current.addresses);
    this.addresses = new Set([current, ...outgoing].flatMap(({ addresses }) => addresses));
  }

  /** Whether the vote of this address counts in any configuration. */
  isVoter(address: string): boolean {
    return this.addresses.has(address);
  }

  /** Whether the vote of the process `boot` at this address counts. */
  counts(address: string, boot: string): boolean {
    if (this.current.boots === undefined) return this.isVoter(address);
    return [this.current, ...this.outgoing].some(({ addresses, boots }) => boots![addresses.indexOf(address)] === boot);
  }

  isCurrent(address: string): boolean {
    return this.#current.has(address);
  }

  /** Whether the vote of this address counts in outgoing configurations only. */
  isOutgoing(address: string): boolean {
    return this.outgoing.length > 0 && this.isVoter(address) && !this.isCurrent(address);
  }

  /** Whether the addresses of all voters are known. */
  get isComplete(): boolean {
    return [this.current, ...this.outgoing].every(({ addresses, size }) => addresses.length >= size);
  }

  /** Whether the voters that `counts` accepts are a quorum. With a witness, `counts` also gets the voter's process. */
  hasQuorum(counts: (address: string, boot?: string) => boolean): boolean {
    const isEnough = ({ addresses, boots, needed }: Configuration): boolean =>
      addresses.filter((address, index) => counts(address, boots?.[index])).length >= needed;
    return isEnough(this.current) && this.outgoing.every(isEnough);
  }

  /** Returns the latest of the voters' times that a quorum has reached, or undefined if no quorum has one. */
  quorumTime<Time extends Timed>(timeOf: (address: string, boot?: string) => Time | undefined): Time | undefined {
    let earliest = reachedBy(this.current, timeOf);
    for (let index = 0; index < this.outgoing.length && earliest !== undefined; index++) {
      const time = reachedBy(this.outgoing[index]!, timeOf);
      if (time === undefined || time.now <= earliest.now) earliest = time;
    }
    return earliest;
  }

  /** Identifies the voters and their quorum. State files hold this text, so its form is fixed. */
  get fingerprint(): string {
    const { needed, size } = this.outgoing.at(-1) ?? this.current;
    return `${needed} of ${size}, ${hashOf([...this.addresses].sort().join())}`;
  }
}

function reachedBy<Time extends Timed>(
  { addresses, boots, needed }: Configuration,
  timeOf: (address: string, boot?: string) => Time | undefined,
): Time | undefined {
  empty(sorted);
  // Insertion sort, newest first: the list is short, and `sort` would allocate.
  for (let index = 0; index < addresses.length; index++) {
    const time = timeOf(addresses[index]!, boots?.[index]);
    if (time === undefined) continue;
    let position = sorted.length;
    for (; position > 0 && sorted[position - 1]!.now < time.now; position--) sorted[position] = sorted[position - 1]!;
    sorted[position] = time;
  }
  return sorted[needed - 1] as Time | undefined;
}
