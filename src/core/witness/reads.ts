/**
 * Decides when to read the record. One member reads six times in an outage, and the others take its confirmation from
 * its answers. A member that hears of no read does it itself.
 *
 * @module
 */

import { reportedAge } from "../election/witness_news.ts";
import { leadIn } from "../election/state.ts";
import { currentOf } from "../message/record.ts";
import { ageOf } from "../voters/mod.ts";
import { reaches } from "./choice.ts";
import type { WitnessState } from "./state.ts";

const READS_PER_OUTAGE = 6;
/** How much later than the reader a voter reads, in ms. A store that is slow should not get more reads for it. */
const LEAST_GRACE = 2000;
/** Timeouts before a member asks again whose answer has confirmed nothing, because it was for an older record. */
const REREAD = 1 / 4;

/** Returns the ms between two reads. */
export function periodOf({ config, recorded: { record } }: WitnessState): number {
  return (record === undefined ? config.shortOutage : currentOf(record).outage) / READS_PER_OUTAGE;
}

/** Whether this member should read now. */
export function isReadDue(self: WitnessState): boolean {
  const { recorded: { base, record, confirmedAt }, context, context: { now, voters, config: { timeout } } } = self;
  const period = periodOf(self);
  if (base === undefined || self.unanswered > 0) return true;
  const isPuzzled = self.otherLineageAt > self.askedAt;
  if (isPuzzled && now - self.askedAt >= Math.min(period, timeout)) return true;
  const [age, reported] = [ageOf(confirmedAt, context), reportedAge(self.election.witnessNews, context)];
  // Without a quorum, only the record shows what the other members do.
  const isOnItsOwn = !self.hasQuorum || base !== record;
  const waitsForRecord = isOnItsOwn && now - (self.vacantSince ?? now) >= timeout;
  if (voters.role === "none" && !waitsForRecord && leadIn(self.election) === undefined) {
    // Such a member reads only to tell why the voters have had no answer.
    return now - self.askedAt >= period && reported >= 2 * period;
  }
  const isStale = age >= period;
  if (!isOnItsOwn) {
    // A report takes time to arrive. A voter needs the confirmation too, because the reader may die.
    const grace = Math.min(period, Math.max(timeout, LEAST_GRACE));
    const isOverdue = reported >= period + grace || age >= 2 * period + grace;
    if (!isStale || !(isOverdue || isReader(self))) return false;
  }
  const mayConfirm = isStale && base === record && record?.notice === false;
  return now - self.readAt >= period || (mayConfirm && now - self.askedAt >= REREAD * timeout);
}

/** The leader reads for the cluster. Without one, the first voter within reach does. */
function isReader(self: WitnessState): boolean {
  const { election, recorded: { record }, context: { config } } = self;
  if (election.leader !== undefined) return leadIn(election) !== undefined;
  return currentOf(record!).voters.find((voter) => reaches(self, voter))?.boot === config.boot;
}
