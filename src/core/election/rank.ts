/**
 * Ranks members by weight.
 *
 * @module
 */

/** The inputs to a member's rank. */
export interface Candidate {
  readonly id: string;
  readonly weight: number;
}

/**
 * Whether `a` ranks above `b`. The greater weight wins, and ties go to the greater id in code unit order. With distinct
 * ids this is a strict total order, so two members cannot demote each other forever.
 */
export function outranks(a: Candidate, b: Candidate): boolean {
  return a.weight !== b.weight ? a.weight > b.weight : a.id > b.id;
}

/** Returns the top-ranked candidate, or undefined if there is none. */
export function heaviest<T extends Candidate>(candidates: Iterable<T>): T | undefined {
  let first: T | undefined;
  for (const candidate of candidates) {
    if (first === undefined || outranks(candidate, first)) first = candidate;
  }
  return first;
}
