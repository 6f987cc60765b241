/**
 * The life of a candidacy in any election: it begins, may win, and ends. An ended term is never resumed.
 *
 * @module
 */

import type { ResignReason } from "../effect.ts";
import { type Claim, DEFAULT_ELECTION, type ElectionName, type TermId } from "../message/message.ts";
import type { View } from "../util/access.ts";
import { expect } from "../util/invariant.ts";
import { raisePromise, release, stateIn } from "./acceptor.ts";
import { leaseLength } from "./length.ts";
import { type Candidacy, isWithholding, type Lease, type LeaseState } from "./state.ts";
import { nextTerm, noteTerm, retractTerm } from "./terms.ts";

/** Stands for a new term. `succeeds` is the term that was released to this member, if any. */
export function beginCandidacy(
  self: LeaseState,
  election: ElectionName,
  succeeds: TermId | undefined,
): View<Candidacy> {
  const { proposer, terms, context: { now } } = self;
  expect(!isWithholding(self) && !self.hasLeft, "a member that withholds its vote, or has left, does not stand");
  expect(!proposer.candidacies.has(election), "a member has one candidacy in an election");
  const term = nextTerm(self, election);
  if (election === DEFAULT_ELECTION) {
    terms.before = { seen: terms.seen, promised: stateIn(self, election).promisedTerm };
    terms.seen = term;
  }
  raisePromise(self, election, term);
  const candidacy: Candidacy = {
    election,
    term,
    succeeds: succeeds && isReleased(self, election, succeeds, term) ? { ...succeeds } : undefined,
    startedAt: now,
    granted: new Set(),
    refusedAt: undefined,
    elected: false,
    lease: undefined,
    shown: undefined,
  };
  proposer.candidacies.set(election, candidacy);
  proposer.withoutOwnVote.add(candidacy);
  return candidacy;
}

/**
 * Whether a term is known to have ended, as this member begins the term `next`. This must be certain, because voters
 * give a successor the votes of that term on its word alone.
 */
function isReleased(self: LeaseState, election: ElectionName, { boot, term }: TermId, next: number): boolean {
  const released = self.proposer.inherited.get(election);
  return boot === self.context.config.boot ? term < next : boot === released?.boot && term === released.term;
}

/** Whether the candidacy has not ended. A call to the observer about one candidacy may end any other. */
export function isRunning({ proposer }: LeaseState, candidacy: Candidacy): boolean {
  return proposer.candidacies.get(candidacy.election) === candidacy;
}

/** Throws unless the candidacy is running. */
export function expectRunning(self: LeaseState, candidacy: Candidacy): void {
  expect(isRunning(self, candidacy), "a candidacy that has ended is never used again");
}

/** Returns the claim to send to a voter. */
export function claimOf({ election, term, succeeds, elected: inOffice }: Candidacy): Claim {
  return { election, term, succeeds, inOffice };
}

/**
 * Whether a candidacy has run for longer than a lease, or its term is not above the floor in the witness's record. If
 * it went on, it could win after a newer term has.
 */
export function isOutdated({ proposer, context }: LeaseState, { startedAt, term }: Candidacy): boolean {
  return context.now >= startedAt + leaseLength(proposer.length, context.config.drift) ||
    term <= context.voters.set.bounds.floor;
}

/** Whether the processes that have answered from these addresses are a quorum. */
export function isQuorum({ proposer, context }: LeaseState, addresses: ReadonlySet<string>): boolean {
  return context.voters.set.hasQuorum((address, boot) =>
    addresses.has(address) && (boot === undefined || proposer.acknowledgements.get(address)?.boot === boot)
  );
}

/** Begins to lead. */
export function win(self: LeaseState, candidacy: Candidacy, lease: Lease): void {
  const { config: { id }, effects, now } = self.context;
  const { election, term, granted } = candidacy;
  expect(now < lease.deadline && isQuorum(self, granted), "only a quorum elects");
  candidacy.elected = true;
  self.proposer.inherited.delete(election);
  show(self, candidacy, lease);
  effects.push({ kind: "elected", ...scopeOf(election), id, token: term });
  noteTerm(self, election, term);
  self.observer.won(candidacy);
}

/** Points the application's view, which `isLeader()` reads, at a lease, or clears it. */
export function show({ context }: LeaseState, candidacy: Candidacy, lease: Lease | undefined): void {
  const { election, term } = candidacy;
  const { slot = 0, generation = 0 } = lease ?? {};
  candidacy.shown = lease;
  context.effects.push({ kind: "lead", ...scopeOf(election), leading: lease !== undefined, term, slot, generation });
}

/** Goes on leading under a higher term. Only quorum "none" allows that, because it has no votes to lose. */
export function raiseTerm(self: LeaseState, candidacy: Candidacy, term: number): void {
  expectRunning(self, candidacy);
  expect(!self.context.voters.kind.hasVotes && term > candidacy.term, "a term that has votes stays the same");
  candidacy.term = term;
  noteTerm(self, candidacy.election, term);
  show(self, candidacy, candidacy.shown);
}

/**
 * Ends a candidacy. `isLeader()` turns false first: only then may the caller release the votes, or name a successor.
 */
export function endCandidacy(self: LeaseState, candidacy: Candidacy, reason: ResignReason): void {
  const { proposer, context: { config: { id, boot }, effects } } = self;
  const { election, term, elected } = candidacy;
  expectRunning(self, candidacy);
  if (elected) {
    show(self, candidacy, undefined);
    effects.push({ kind: "resigned", ...scopeOf(election), id, token: term, reason });
  }
  setLease(self, candidacy, undefined);
  proposer.candidacies.delete(election);
  proposer.withoutOwnVote.delete(candidacy);
  release(self, boot, election, term);
  if (!elected) retractTerm(self, candidacy);
}

/** Ends a candidacy that must not go on. */
export function abort(self: LeaseState, candidacy: Candidacy, cause: ResignReason | "outdated"): void {
  if (!isRunning(self, candidacy)) return;
  endCandidacy(self, candidacy, cause === "outdated" ? "lease-expired" : cause);
  self.observer.ended(candidacy, cause);
}

/** Moves a candidacy to another lease, and frees the slot of one that is left unused. */
export function setLease({ proposer }: LeaseState, candidacy: Candidacy, lease: Lease | undefined): void {
  const before = candidacy.lease;
  if (lease === before) return;
  before?.candidacies.delete(candidacy);
  before?.waiting.delete(candidacy);
  if (before?.candidacies.size === 0) proposer.leases[before.slot] = undefined;
  candidacy.lease = lease;
  lease?.candidacies.add(candidacy);
  if (!candidacy.elected) lease?.waiting.add(candidacy);
}

/** Effects name no election for the default one. */
function scopeOf(election: ElectionName): { readonly election?: ElectionName } {
  return election === DEFAULT_ELECTION ? {} : { election };
}
