/**
 * Choosing terms. They follow the wall clock, so that they still grow after all members have restarted.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { clockBound } from "../context.ts";
import { DEFAULT_ELECTION, type ElectionName } from "../message/message.ts";
import { recordedTerm } from "../voters/mod.ts";
import type { AcceptorState, Candidacy, LeaseState } from "./state.ts";

/** Returns a term that is above every term seen in that election, and that this member has never used there. */
export function nextTerm(self: LeaseState, election: ElectionName): number {
  const { terms: { seen, distant }, context: { wall, voters } } = self;
  const least = election === DEFAULT_ELECTION ? 0 : leastNamedTerm(self, election);
  const term = Math.max(seen + 1, recordedTerm(voters) + 1, least, Math.floor(wall));
  return distant !== undefined && term >= distant.from ? Math.max(term, distant.to + 1) : term;
}

/** Named elections may share a term. If each took its own, thousands of them would run seconds ahead of the clock. */
function leastNamedTerm({ terms, acceptor }: LeaseState, election: ElectionName): number {
  const promised = Math.max(acceptor.states.get(election)?.promisedTerm ?? 0, acceptor.forgottenTerm);
  return Math.max(promised + 1, terms.atNamedSeen.has(election) ? terms.namedSeen + 1 : terms.namedSeen);
}

/**
 * Records that an election has reached `term`. The default election has a counter of its own, because with quorum
 * "none" its leader has to stay above the highest term seen.
 */
export function noteTerm({ terms }: LeaseState, election: ElectionName, term: number): void {
  if (election === DEFAULT_ELECTION) {
    terms.seen = Math.max(terms.seen, term);
    return;
  }
  if (term < terms.namedSeen) return;
  if (term > terms.namedSeen) terms.atNamedSeen.clear();
  terms.namedSeen = term;
  terms.atNamedSeen.add(election);
  if (terms.atNamedSeen.size <= LIMITS.elections) return;
  terms.atNamedSeen.clear();
  terms.namedSeen += 1;
}

/** Whether a term is far ahead of both the wall clock and the terms seen. It would inflate all later tokens. */
export function isAbsurd(self: LeaseState, term: number): boolean {
  return term > Math.min(LIMITS.maxTerm, Math.max(clockBound(self.context), highestTermOf(self) + LIMITS.clockLead));
}

/** Returns the highest term that this member knows of, in any election. */
export function highestTermOf({ terms, context }: LeaseState): number {
  return Math.max(terms.seen, terms.namedSeen, recordedTerm(context.voters));
}

/** Whether this member stands for no term up to `term` in that election, and never will. */
export function hasEnded(self: LeaseState, election: ElectionName, term: number): boolean {
  const running = self.proposer.candidacies.get(election);
  if (running !== undefined) return term < running.term;
  return election === DEFAULT_ELECTION ? term <= self.terms.seen : term < leastNamedTerm(self, election);
}

/**
 * Takes back the term of a failed candidacy if a wrong clock put it far ahead. This member would otherwise refuse its
 * vote for every lower term, and choose its own later terms above that one.
 */
export function retractTerm(self: LeaseState, { election, term, refusedAt, granted }: Candidacy): void {
  const { terms, acceptor, context: { wall, voters } } = self;
  const state = acceptor.states.get(election);
  // A term that a peer has voted for is not taken back. That vote has to be released, and a release is allowed only for
  // a term that this member will never use again.
  if (state === undefined || granted.values().some((address) => address !== voters.own)) return;
  if (election !== DEFAULT_ELECTION) return retractPromise(self, state, refusedAt ?? wall);
  if (refusedAt === undefined || term <= refusedAt + LIMITS.clockLead) return;
  terms.seen = terms.before.seen;
  state.promisedTerm = terms.before.promised;
  noteDistant(self, term);
}

/**
 * Lowers a named election's promised term if it is far ahead of `wall`. Such a term can only be from this member's own
 * failed candidacy: every term that it promised to a peer, or won, is at most `namedSeen`.
 */
export function retractPromise(self: LeaseState, state: AcceptorState, wall: number): void {
  const plausible = Math.max(self.acceptor.forgottenTerm, self.terms.namedSeen, Math.floor(wall));
  if (state.promisedTerm <= plausible + LIMITS.clockLead) return;
  noteDistant(self, state.promisedTerm);
  state.promisedTerm = plausible;
}

function noteDistant({ terms }: LeaseState, term: number): void {
  const { from = term, to = term } = terms.distant ?? {};
  terms.distant = { from: Math.min(from, term), to: Math.max(to, term) };
}
