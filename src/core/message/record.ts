/**
 * The record that a witness stores, and that members pass on to each other. It says who the voters are. A change of
 * voters appends a set, and the older sets stay until no lease can rest on them. Durations are in ms.
 *
 * @module
 */

/** A voter is one process, never an address. */
export interface RecordedVoter {
  readonly address: string;
  readonly boot: string;
  /**
   * The id by which a proof that this process has ended names it, as 16 hex digits, or "" if it has none. See `place`
   * in `WitnessConfig`.
   */
  readonly place: string;
}

/** One choice of voters. */
export interface RecordedSet {
  /** The version of the record that appended this set. */
  readonly number: number;
  /** The longest time for which a vote counts while this set is current. */
  readonly timeout: number;
  /** How long after the last answer of the witness a lease may last while this set is current. */
  readonly outage: number;
  readonly voters: readonly RecordedVoter[];
}

/** The reasons for which a member can need the lead, in rising order. See `../witness/needs.ts`. */
export const NEEDS = ["routes", "task", "loop"] as const;
/** One of {@linkcode NEEDS}. */
export type Need = typeof NEEDS[number];

/** The writer of a notice, if it asks to become the only voter. See `../witness/waiter.ts`. */
export interface Waiter extends RecordedVoter {
  readonly has: Need;
  /** Whether a voter has answered that the voters stay for the sake of routes alone. */
  readonly isRefused: boolean;
}

/** A version of the record. */
export interface WitnessRecord {
  /** 16 random hex digits, drawn when the record is created. Versions are comparable only within a lineage. */
  readonly lineage: string;
  readonly version: number;
  /** The last set is current and the others are outgoing. A blank, which replaces a lost record, has none. */
  readonly sets: readonly RecordedSet[];
  /**
   * Whether a member that reaches no quorum has announced that it will drop the sets. While this is set, answers of the
   * witness prolong no lease.
   */
  readonly notice: boolean;
  /**
   * For how long the notice had stood at least when the witness stored this text, so that a new process need not begin
   * the wait again. It may grow within a version, unlike the other fields here. Peers do not pass it on.
   */
  readonly stood?: number;
  /**
   * Only on a notice. Peers do not pass it on, and a swap needs the exact text, so on any other version it would make
   * a write fail that a lease may be waiting for.
   */
  readonly waiter?: Waiter;
  /** The boots of listed voters that will never vote again. */
  readonly ended: readonly string[];
  /** The highest term that the writer knew of. New terms must be higher. */
  readonly floor: number;
  /**
   * The longest outage that the writer knew of. A blank, a record without sets, must stand for this long before it gets
   * a set.
   */
  readonly outage: number;
}

/**
 * The record that the sender has, and what the choice of voters needs to know about the sender. Only members with a
 * witness send it, with every heartbeat, claim and vote.
 */
export interface RecordStatus {
  /** The lineage of the sender's record, or "" if it has none. */
  readonly lineage: string;
  readonly version: number;
  /** The time since the witness last confirmed that record, or Infinity. */
  readonly age: number;
  /** The highest term that the sender knows of, in any election. */
  readonly highestTerm: number;
  /** See {@linkcode RecordedVoter}. */
  readonly place: string;
  /** A 32-bit hash of the name of the sender's machine, or {@linkcode UNKNOWN_MACHINE}. Safety does not rest on it. */
  readonly machine: number;
  /** Whether the sender is closing or has been removed from the list, and so should not be a voter. */
  readonly isLeaving: boolean;
  /** Whether the sender knows a leader or hears a quorum. */
  readonly hasQuorum: boolean;
  /** Whether the sender accepts fewer voters than usual, so that no machine or zone holds most of them. */
  readonly acceptsFewer: boolean;
  /**
   * Whether the sender's discovery reports zones or terminating members, which its choice of voters then takes into
   * account.
   */
  readonly followsPlatform: boolean;
}

/** The machine of a member that does not know it, or does not say. */
export const UNKNOWN_MACHINE = 0;

/** Returns the current set of a record that is not a blank. */
export function currentOf({ sets }: WitnessRecord): RecordedSet {
  return sets[sets.length - 1]!;
}

/** Whether any of the sets lists the process. */
export function lists(sets: readonly RecordedSet[], boot: string): boolean {
  return sets.some(({ voters }) => voters.some((voter) => voter.boot === boot));
}

/** Returns a text that two sets share only if they are equal. */
export function keyOf({ number, timeout, outage, voters }: RecordedSet): string {
  return [number, timeout, outage, ...voters.map(({ boot }) => boot)].join();
}

/**
 * Whether two records are equal apart from `stood` and `waiter`. A store that has gone back can hold another record under the same
 * version.
 */
export function isSameRecord(a: WitnessRecord | null | undefined, b: WitnessRecord | null | undefined): boolean {
  if (!a || !b || a === b) return a === b;
  return a.lineage === b.lineage && a.version === b.version && a.notice === b.notice &&
    String(a.ended) === String(b.ended) && a.sets.map(keyOf).join(";") === b.sets.map(keyOf).join(";");
}

/** Whether two records are equal in `stood` and `waiter` too, as a compare-and-swap requires. */
export function isSameStored(a: WitnessRecord | null | undefined, b: WitnessRecord | null | undefined): boolean {
  return isSameRecord(a, b) && a?.stood === b?.stood && a?.waiter?.boot === b?.waiter?.boot;
}

/**
 * Whether a write replaces a record with voters by one of a new lineage that has voters too. A member does so after it
 * has found that its store is a copy of the one that its peers use.
 */
export function isRenewal(base: WitnessRecord | null, next: WitnessRecord): boolean {
  return base !== null && base.sets.length > 0 && next.sets.length > 0 && base.lineage !== next.lineage;
}
