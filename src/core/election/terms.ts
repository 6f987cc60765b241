/**
 * Choosing terms. They follow the wall clock, so that they still grow after all members have restarted.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../message/message.ts";
import type { Ballot } from "./ballot.ts";
import type { ElectionState } from "./state.ts";

/** Returns a term that is above every term seen in that election, and that this member has never used there. */
export function nextTerm(self: ElectionState, election: ElectionName): number {
  const { seenTerm, distantTerms, context: { wall } } = self;
  const least = election === DEFAULT_ELECTION ? 0 : leastNamedTerm(self, election);
  const term = Math.max(seenTerm + 1, least, Math.floor(wall));
  return distantTerms !== undefined && term >= distantTerms.from ? Math.max(term, distantTerms.to + 1) : term;
}

/** Named elections may share a term. If each took its own, thousands of them would run seconds ahead of the clock. */
function leastNamedTerm({ named, voting }: ElectionState, election: ElectionName): number {
  const promised = Math.max(voting.ballots.get(election)?.promisedTerm ?? 0, voting.forgottenTerm);
  return Math.max(promised + 1, named.atSeenTerm.has(election) ? named.seenTerm + 1 : named.seenTerm);
}

/** Records that a named election has reached `term`. */
export function noteNamedTerm({ named }: ElectionState, election: ElectionName, term: number): void {
  if (term < named.seenTerm) return;
  if (term > named.seenTerm) named.atSeenTerm.clear();
  named.seenTerm = term;
  named.atSeenTerm.add(election);
  if (named.atSeenTerm.size <= LIMITS.elections) return;
  named.atSeenTerm.clear();
  named.seenTerm += 1;
}

/** Records that this member gives up a term that was far ahead, so that it never uses the term again. */
export function noteDistantTerm(self: ElectionState, term: number): void {
  const { from = term, to = term } = self.distantTerms ?? {};
  self.distantTerms = { from: Math.min(from, term), to: Math.max(to, term) };
}

/**
 * Takes back the promise that this member made to itself in a named election with a term far ahead of `wall`. It would
 * block this member's vote and inflate its later terms. What it promised to peers, or won, is at most `seenTerm`.
 */
export function forgetDistantPromise(self: ElectionState, ballot: Ballot, wall: number): void {
  const plausible = Math.max(self.voting.forgottenTerm, self.named.seenTerm, Math.floor(wall));
  if (ballot.promisedTerm <= plausible + LIMITS.clockLead) return;
  noteDistantTerm(self, ballot.promisedTerm);
  ballot.promisedTerm = plausible;
}
