/**
 * Decides when to read the record. One member reads six times in an outage, and the others take its confirmation from
 * its answers. A member that hears of no read does it itself.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { reportedAge } from "../election/witness_news.ts";
import { leadIn } from "../election/state.ts";
import { currentOf } from "../message/record.ts";
import { ageOf } from "../voters/mod.ts";
import { reaches } from "./choice.ts";
import { isInquiryDue } from "./pardon.ts";
import type { WitnessState } from "./state.ts";

/** How much later than the reader a voter reads, in ms. A store that is slow should not get more reads for it. */
const LEAST_GRACE = 2000;
/** Timeouts before a member asks again whose answer has confirmed nothing, because it was for an older record. */
const REREAD = 1 / 4;

/** Returns the ms between two reads. */
export function periodOf({ config, recorded: { record } }: WitnessState): number {
  return (record === undefined ? config.shortOutage : currentOf(record).outage) / LIMITS.readsPerOutage;
}

/** Whether this member should read now. */
export function isReadDue(self: WitnessState): boolean {
  if (self.recorded.base === undefined || self.unanswered > 0 || doubtsLineage(self) || isInquiryDue(self)) return true;
  if (!needsRecord(self)) return missesReports(self);
  return (isOnItsOwn(self) || isTurnToRead(self)) && mayReadAgain(self);
}

/** Whether a peer has shown another lineage since the last request, and that request is no longer recent. */
function doubtsLineage(self: WitnessState): boolean {
  const { otherLineageAt, askedAt, context: { now, config } } = self;
  return otherLineageAt > askedAt && now - askedAt >= Math.min(periodOf(self), config.timeout);
}

/** Whether this member votes, leads, or has been on its own without a leader for a timeout. */
function needsRecord(self: WitnessState): boolean {
  const { election, vacantSince, context: { now, voters, config } } = self;
  if (voters.role !== "none" || leadIn(election) !== undefined) return true;
  return isOnItsOwn(self) && now - (vacantSince ?? now) >= config.timeout;
}

/** Whether a member that needs no record should read, only to tell why the voters have had no answer. */
function missesReports(self: WitnessState): boolean {
  const { election, askedAt, context } = self;
  const period = periodOf(self);
  return context.now - askedAt >= period && reportedAge(election.witnessNews, context) >= 2 * period;
}

/** Whether only the record shows what the other members do: there is no quorum, or the witness holds another record. */
function isOnItsOwn({ hasQuorum, recorded: { base, record } }: WitnessState): boolean {
  return !hasQuorum || base !== record;
}

/** Whether the confirmation is a period old, and this member is the reader or has waited for the reader long enough. */
function isTurnToRead(self: WitnessState): boolean {
  const { election, recorded, context } = self;
  const period = periodOf(self);
  const age = ageOf(recorded.confirmedAt, context);
  // A report takes time to arrive. A voter needs the confirmation too, because the reader may die.
  const grace = Math.min(period, Math.max(context.config.timeout, LEAST_GRACE));
  const isOverdue = reportedAge(election.witnessNews, context) >= period + grace || age >= 2 * period + grace;
  return age >= period && (isOverdue || isReader(self));
}

/** Whether the last read is a period old, or has confirmed nothing although the next one could. */
function mayReadAgain(self: WitnessState): boolean {
  const { recorded: { base, record, confirmedAt }, readAt, askedAt, context, context: { now, config } } = self;
  const period = periodOf(self);
  const mayConfirm = ageOf(confirmedAt, context) >= period && base === record && record?.notice === false;
  return now - readAt >= period || (mayConfirm && now - askedAt >= REREAD * config.timeout);
}

/** The leader reads for the cluster. Without one, the first voter within reach does. */
function isReader(self: WitnessState): boolean {
  const { election, recorded: { record }, context: { config } } = self;
  if (election.leader !== undefined) return leadIn(election) !== undefined;
  return currentOf(record!).voters.find((voter) => reaches(self, voter))?.boot === config.boot;
}
