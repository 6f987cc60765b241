/**
 * Lets the voters' seats follow the work, where no datagram passes between the voters and the member that has it.
 *
 * A member that reaches only the witness writes notices, which running voters remove. If it has work or routes, and has
 * had no leader for a while, its notices name it as the _waiter_. The voters then do one of three things:
 *
 * - If nobody within their reach has lately had work or routes, they append a set in which the waiter is the only voter.
 *   A voter's own task does not count against a loop once it has returned.
 * - If they have only routes and the waiter has work, that work runs nowhere. They mark the notice as _refused_, and
 *   leave it for the waiter to read, so that both sides can warn. Then they remove it.
 * - Otherwise they remove it. The waiter stands by.
 *
 * The voters' side leads all elections, so a need (`needs.ts`) in any election keeps them. Moving them would only
 * stop one service for another.
 *
 * @module
 */

import { BOUNDS, DEFAULTS } from "../../base/limits.ts";
import { leaveOffice, stepBack } from "../election/candidacy.ts";
import { mayLead } from "../election/eligibility.ts";
import { participationIn } from "../election/state.ts";
import { reportedAge } from "../election/witness_news.ts";
import { currentOf, type Need, NEEDS, type RecordedSet } from "../message/record.ts";
import type { Change, NewSet } from "../voters/mod.ts";
import { reaches } from "./choice.ts";
import { hasOpenTask, isLeadOptional, noteNeeds, readyNeed } from "./needs.ts";
import { periodOf } from "./reads.ts";
import type { WitnessState } from "./state.ts";

/**
 * Timeouts without a leader before a member asks for the seats. A process that fails soon after each start would take
 * them with it, and leave the cluster without a leader for an outage each time.
 */
const FIRST_WAIT_TIMEOUTS = 10;
/** Timeouts within which each peer has had its turn to remove a notice, even one whose stake does not show just now. */
export const OBJECTION_TIMEOUTS = 4;
/** Outages for which a member with a stake lets others write the notices, without seeing one that speaks for it. */
const SILENT_OUTAGES = 2;
/** Timeouts between two refusals. The witness confirms no lease while one stands. */
const REFUSAL_PAUSE_TIMEOUTS = 300;
/** The share of the outage after the last confirmation from which a refusal stands no longer, read or not. */
const MAX_REFUSAL_SHARE = 2 / 3;

/** Returns what this member's notice says of it, or undefined if it does not ask for the seats. */
export function asWaiter(self: WitnessState): Need | undefined {
  const { election, vacantSince, context: { now, config: { timeout } } } = self;
  return now - (vacantSince ?? now) >= FIRST_WAIT_TIMEOUTS * timeout && mayLead(election) ? readyNeed(self) : undefined;
}

/**
 * Returns from when this member writes a notice, whatever others write. Otherwise a member with less could be ahead of
 * it every time.
 */
export function speaksUpAt(self: WitnessState): number {
  const record = self.recorded.record!;
  const own = record.sets.length === 1 ? asWaiter(self) : undefined;
  if (own === undefined) return Infinity;
  return (self.seats.waiterAt[own] ?? -Infinity) + SILENT_OUTAGES * currentOf(record).outage;
}

/** Takes the waiter in an answer of the witness. A peer's copy of the record names none. */
export function noteWaiter(self: WitnessState): void {
  const { seats, recorded: { base, waiter }, context: { now, effects } } = self;
  if (waiter === undefined) return;
  const isNew = seats.named?.version !== base!.version;
  seats.named = { version: base!.version, boot: waiter.boot };
  for (const need of NEEDS.slice(0, NEEDS.indexOf(waiter.has) + 1)) seats.waiterAt[need] = now;
  if (!waiter.isRefused || !isNew) return;
  seats.refusedAt = now;
  if (self.hasQuorum) effects.push({ kind: "seats", outcome: "kept", waiter: waiter.address });
  else if ((asWaiter(self) ?? "routes") !== "routes") {
    effects.push({ kind: "seats", outcome: "refused", waiter: waiter.address });
  }
}

/**
 * Takes a new current set. If it seats the waiter, this member ends its leads at once: none has running work, and their
 * leases would run out as if the voters had failed. A job's lease does run out, so that its run has time to go on
 * without it.
 */
export function noteSeats(self: WitnessState, { number, voters }: RecordedSet): void {
  const { seats, election, context: { config, effects } } = self;
  const [voter] = voters;
  const isSeated = voters.length === 1 && seats.named?.version === number - 1 && seats.named.boot === voter!.boot;
  seats.givenTo = isSeated ? voter!.boot : undefined;
  seats.waiterAt = {};
  if (!isSeated || voter!.boot === config.boot || !self.hasQuorum || reaches(self, voter!)) return;
  effects.push({ kind: "seats", outcome: "given", waiter: voter!.address });
  for (const candidacy of [...election.lease.proposer.candidacies.values()]) {
    if (isLeadOptional(participationIn(election, candidacy.election)!)) continue;
    if (candidacy.elected) leaveOffice(election, candidacy, "outweighed");
    else stepBack(election, candidacy);
  }
}

/** Notes, at most once in a timeout, what this member and the peers within its reach have. */
export function reviewNeeds(self: WitnessState): void {
  const { now, config } = self.context;
  if (now - self.seats.reviewedAt >= config.timeout) noteNeeds(self);
}

/**
 * Returns how a member that hears a quorum answers the notice. `removal` is the usual answer, and undefined means that
 * the notice stands for now.
 */
export function answerNotice(self: WitnessState, removal: Change): Change | undefined {
  const { seats, election, recorded, recorded: { record, waiter, baseAt }, context, context: { now, config } } = self;
  if (waiter === undefined || record!.sets.length > 1 || recorded.ended.has(waiter.boot) || reaches(self, waiter)) {
    return removal;
  }
  noteNeeds(self);
  // The wait keeps the seats here while workers are replaced or briefly cut off. They would not come back from a waiter
  // that has work.
  const wait = Math.min(self.config.outage, DEFAULTS.outage);
  const isNearby = (need: Need): boolean => now - seats.nearbyAt[need] < wait;
  if (isNearby("loop") || hasOpenTask(self) || (isNearby("task") && waiter.has !== "loop")) return removal;
  if (!isNearby("routes")) {
    const mayObject = self.membership.byBoot.size > 0 && now < baseAt + OBJECTION_TIMEOUTS * config.timeout;
    return mayObject ? undefined : { ...removal, append: setFor(self, waiter) };
  }
  const hasTime = reportedAge(election.witnessNews, context) < MAX_REFUSAL_SHARE * currentOf(record!).outage;
  if (waiter.has === "routes" || !hasTime) return removal;
  if (waiter.isRefused) return now < baseAt + periodOf(self) + config.timeout / 2 ? undefined : removal;
  const isDue = now - seats.refusedAt >= REFUSAL_PAUSE_TIMEOUTS * config.timeout;
  return isDue ? { ...removal, notice: true, waiter: "refused" } : removal;
}

function setFor(self: WitnessState, { address, boot }: NewSet["voters"][number]): NewSet {
  const { config: { outage }, context: { config: { timeout } } } = self;
  // The waiter may be gone, so the outage is short. But it must last until the waiter's next read.
  const least = Math.max(DEFAULTS.shortOutage, BOUNDS.minTimeoutsPerOutage * timeout, 2 * periodOf(self));
  return { voters: [{ address, boot }], timeout, outage: Math.min(outage, least) };
}
