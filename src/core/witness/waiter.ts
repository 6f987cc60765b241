/**
 * Lets the voters' seats follow the work, where no datagram passes between the voters and the member that has it.
 *
 * A member that reaches only the witness writes notices, which running voters remove. If it has work or routes, and has
 * had no leader for a while, its notices name it as the _waiter_. The voters then do one of three things:
 *
 * - If nobody within their reach has lately had work or routes, they append a set in which the waiter is the only voter.
 * - If they have only routes and the waiter has work, that work runs nowhere. They mark the notice as _refused_, and
 *   leave it for the waiter to read, so that both sides can warn. Then they remove it.
 * - Otherwise they remove it. The waiter stands by.
 *
 * Whoever holds the seats leads all elections, so any stake in any election keeps them. Moving them would only stop one
 * service for another. Jobs count on neither side, because they also run without their lead.
 *
 * @module
 */

import { DEFAULTS } from "../../base/limits.ts";
import { leaveOffice, stepBack } from "../election/candidacy.ts";
import { mayLead } from "../election/eligibility.ts";
import type { Participation } from "../election/participation.ts";
import { mayLeadNamed, shownStake } from "../election/stakes.ts";
import { isHolder } from "../election/state.ts";
import { reportedAge } from "../election/witness_news.ts";
import { JOB_PREFIX } from "../message/job_prefix.ts";
import type { ElectionName } from "../message/message.ts";
import { currentOf, type RecordedSet } from "../message/record.ts";
import { STAKE } from "../message/stake.ts";
import type { Change, NewSet } from "../voters/mod.ts";
import { reaches, reachesPeer } from "./choice.ts";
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
const REFUSAL_PAUSE_TIMEOUTS = 60;
/** The share of the outage after the last confirmation from which a refusal stands no longer, read or not. */
const MAX_REFUSAL_SHARE = 2 / 3;

/** Returns what this member's notice says of it, or undefined if it does not ask for the seats. */
export function asWaiter(self: WitnessState): { readonly hasWork: boolean } | undefined {
  const { election, vacantSince, context: { now, config: { timeout } } } = self;
  if (now - (vacantSince ?? now) < FIRST_WAIT_TIMEOUTS * timeout || !mayLead(election)) return undefined;
  const stake = ownStake(
    self,
    (each) => each.isLastResort || now < each.retiredUntil ? undefined : shownStake(election, each),
  );
  return stake > STAKE.nothing ? { hasWork: stake > STAKE.routes } : undefined;
}

/**
 * Returns from when this member writes a notice, whatever others write. Otherwise a member with less could be ahead of
 * it every time.
 */
export function speaksUpAt(self: WitnessState): number {
  const record = self.recorded.record!;
  const own = record.sets.length === 1 ? asWaiter(self) : undefined;
  if (own === undefined) return Infinity;
  const { waiterAt, workingWaiterAt } = self.seats;
  return (own.hasWork ? workingWaiterAt : waiterAt) + SILENT_OUTAGES * currentOf(record).outage;
}

/** Takes the waiter in an answer of the witness. A peer's copy of the record names none. */
export function noteWaiter(self: WitnessState): void {
  const { seats, recorded: { base, waiter }, context: { now, effects } } = self;
  if (waiter === undefined) return;
  const isNew = seats.named?.version !== base!.version;
  seats.named = { version: base!.version, boot: waiter.boot };
  seats.waiterAt = now;
  if (waiter.hasWork) seats.workingWaiterAt = now;
  if (!waiter.isRefused || !isNew) return;
  seats.refusedAt = now;
  if (self.hasQuorum) effects.push({ kind: "seats", outcome: "kept", waiter: waiter.address });
  else if (asWaiter(self)?.hasWork) effects.push({ kind: "seats", outcome: "refused", waiter: waiter.address });
}

/**
 * Takes a new current set. If it seats the waiter, this member ends its leads at once: none has work, and their leases
 * would run out as if the voters had failed.
 */
export function noteSeats(self: WitnessState, { number, voters }: RecordedSet): void {
  const { seats, election, context: { config, effects } } = self;
  const [voter] = voters;
  const isSeated = voters.length === 1 && seats.named?.version === number - 1 && seats.named.boot === voter!.boot;
  seats.givenTo = isSeated ? voter!.boot : undefined;
  seats.waiterAt = seats.workingWaiterAt = -Infinity;
  if (!isSeated || voter!.boot === config.boot || !self.hasQuorum || reaches(self, voter!)) return;
  effects.push({ kind: "seats", outcome: "given", waiter: voter!.address });
  for (const candidacy of [...election.lease.proposer.candidacies.values()]) {
    if (candidacy.elected) leaveOffice(election, candidacy, "outweighed");
    else stepBack(election, candidacy);
  }
}

/** Notes, at most once in a timeout, what this member and the peers within its reach have. */
export function reviewStakes(self: WitnessState): void {
  const { now, config } = self.context;
  if (now - self.seats.reviewedAt >= config.timeout) noteStakes(self);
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
  noteStakes(self);
  // The wait keeps the seats here while workers are replaced or briefly cut off. They would not come back from a waiter
  // that has work.
  const wait = Math.min(self.config.outage, DEFAULTS.outage);
  if (now - seats.stakeAt >= wait) {
    const mayObject = self.membership.byBoot.size > 0 && now < baseAt + OBJECTION_TIMEOUTS * config.timeout;
    return mayObject ? undefined : { ...removal, append: setFor(self, waiter) };
  }
  const hasTime = reportedAge(election.witnessNews, context) < MAX_REFUSAL_SHARE * currentOf(record!).outage;
  if (!waiter.hasWork || now - seats.workAt < wait || !hasTime) return removal;
  if (waiter.isRefused) return now < baseAt + periodOf(self) + config.timeout / 2 ? undefined : removal;
  const isDue = now - seats.refusedAt >= REFUSAL_PAUSE_TIMEOUTS * config.timeout;
  return isDue ? { ...removal, notice: true, waiter: "refused" } : removal;
}

function setFor(self: WitnessState, { address, boot }: NewSet["voters"][number]): NewSet {
  const { config: { outage, shortOutage }, context: { config: { timeout } } } = self;
  // The waiter may be gone, so the outage is short. But it must last until the waiter's next read.
  return { voters: [{ address, boot }], timeout, outage: Math.min(outage, Math.max(shortOutage, 2 * periodOf(self))) };
}

function noteStakes(self: WitnessState): void {
  const { seats, context: { now } } = self;
  const stake = stakeNearby(self);
  seats.reviewedAt = now;
  if (stake > STAKE.nothing) seats.stakeAt = now;
  if (stake > STAKE.routes) seats.workAt = now;
}

/**
 * Returns the highest stake within reach, or any that is work. This member's own counts even while it backs off or is
 * blocked, so the seats never leave a group with work.
 */
function stakeNearby(self: WitnessState): number {
  const { election, membership, context: { config } } = self;
  let highest = config.eligible ? ownStake(self, ({ stakes }) => stakes.own) : STAKE.nothing;
  for (const list of election.named.lists.values()) {
    if (highest > STAKE.routes) break;
    const peer = membership.byBoot.get(list.boot);
    if (peer === undefined || !reachesPeer(self, peer)) continue;
    if (!mayLeadNamed(election, peer) && !isHolder(election, peer.boot)) continue;
    highest = Math.max(highest, list.default?.stake ?? STAKE.nothing);
    for (const { election: name, stake } of list.entries.values()) highest = Math.max(highest, counted(name, stake));
  }
  return highest;
}

/** Returns this member's highest stake in any election. */
function ownStake({ election }: WitnessState, stakeIn: (participation: Participation) => number | undefined): number {
  let highest = stakeIn(election.default) ?? STAKE.nothing;
  for (const each of election.named.participations.values()) {
    highest = Math.max(highest, counted(each.election, stakeIn(each)));
  }
  return highest;
}

function counted(election: ElectionName, stake: number = STAKE.nothing): number {
  return election.startsWith(JOB_PREFIX) ? STAKE.nothing : stake;
}
