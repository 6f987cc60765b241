/**
 * Decides when to ask the witness. Members take turns to write, and repeat a request that has failed.
 *
 * @module
 */

import { leadIn } from "../election/state.ts";
import type { Ticket } from "../input.ts";
import { writeRecord } from "../lease/mod.ts";
import { isSameRecord, lists, type WitnessRecord } from "../message/record.ts";
import { type Draft, sendRead } from "../voters/mod.ts";
import { turnAmongPeers } from "./choice.ts";
import { isLosingQuorum } from "./holders.ts";
import { judgeFailedWork } from "./pardon.ts";
import { chooseWrite, owesEnd } from "./policy.ts";
import { isReadDue, periodOf } from "./reads.ts";
import type { WitnessState } from "./state.ts";

/** The length of a turn, in timeouts, and the last turn. The first writers may all be cut off from the witness. */
const TURN = 1 / 4;
const LAST_TURN = 8;
/**
 * How long a member that is losing its quorum lets the leader go first, in intervals. Its lease would not last for a
 * turn. But the leader may only be cut off, and then notices a datagram's delay later.
 */
const HEAD_START = 1 / 8;
/** The longest wait before a failed request is repeated, in timeouts. */
const RETRY_TIMEOUTS = 5;

/** Sends the request that is due, if any. Returns when to look again at the latest. */
export function considerAsking(self: WitnessState): number {
  const { now } = self.context;
  // The leader's lease may end before a read does.
  const isFree = now >= self.busyUntil;
  if (!isFree && (now < self.writingUntil || self.unanswered > 1)) return self.busyUntil;
  const draft = now < self.writesFrom ? undefined : chooseWrite(self);
  if (draft === undefined && now >= self.writesFrom) self.failedWrites = 0;
  self.dueSince = draft && (self.dueSince ?? now);
  const writesAt = self.dueSince === undefined ? Infinity : self.dueSince + waitToWrite(self);
  // Members that are cut off cannot take turns, but a read shows whether another has written.
  const readsFirst = self.election.witnessNews.isCutOff && self.answeredAt < (self.dueSince ?? -Infinity);
  if (draft !== undefined && now >= writesAt && !readsFirst) ask(self, draft);
  else if (isFree && (readsFirst || isReadDue(self))) ask(self);
  return Math.min(writesAt, now < self.busyUntil ? self.busyUntil : Infinity);
}

/** The leader writes first, and the others in the order of their addresses. */
function waitToWrite(self: WitnessState): number {
  const { election, context: { config: { timeout, interval } } } = self;
  if (leadIn(election) !== undefined || owesEnd(self)) return 0;
  if (isLosingQuorum(self)) return election.leader === undefined ? 0 : HEAD_START * interval;
  const before = turnAmongPeers(self);
  return (Math.min(before, LAST_TURN) + (election.leader === undefined ? 0 : 2)) * TURN * timeout;
}

/** Reads the record, or writes the draft. */
export function ask(self: WitnessState, draft?: Draft): void {
  const { recorded, election, context: { now, config: { timeout } } } = self;
  if (draft === undefined) sendRead(recorded);
  const next = draft && writeRecord(election.lease, draft);
  if (self.unanswered++ === 0) self.unansweredSince = now;
  self.askedAt = now;
  self.busyUntil = now + Math.max(timeout, retryAfter(self, self.unanswered));
  if (next === undefined) return;
  self.writingUntil = self.busyUntil;
  if (lists(next.sets, self.context.config.boot)) self.listedAt = now;
  self.dueSince = undefined;
  // Reads get their turn in between, because a witness that refuses all writes can still confirm the record.
  self.writesFrom = self.busyUntil + (self.failedWrites++ > 0 ? timeout : 0);
}

function retryAfter(self: WitnessState, failures: number): number {
  const { timeout } = self.context.config;
  return Math.min(TURN * timeout * 2 ** (failures - 1), RETRY_TIMEOUTS * timeout, periodOf(self));
}

/** Handles the end of a request: `stored` is undefined if it has failed. `base` is the kernel's from before the answer. */
export function takeAnswer(
  self: WitnessState,
  ticket: Ticket,
  stored: WitnessRecord | null | undefined,
  base: WitnessRecord | null | undefined,
): void {
  const { recorded, context: { now } } = self;
  const { sentAt, isWrite, adoptions } = ticket;
  if (stored === undefined) self.failedAt = now;
  else {
    judgeFailedWork(self, ticket);
    self.answeredAt = now;
    self.readAt = Math.max(self.readAt, sentAt.now);
    // Only a write and the read after it are open if the witness refuses writes alone. After more, it was away.
    if (self.unanswered > 2 && !isWrite) [self.failedWrites, self.writesFrom] = [0, Math.max(now, self.writingUntil)];
    self.unanswered = 0;
  }
  if (sentAt.now >= self.askedAt) {
    self.busyUntil = self.unanswered === 0 ? now : now + retryAfter(self, self.unanswered);
  }
  // A write that fails after a later request was sent has hung, and has had its wait already.
  if (!isWrite || (stored === undefined && sentAt.now < self.askedAt)) return;
  self.writingUntil = -Infinity;
  if (stored !== undefined && (adoptions !== recorded.adoptions || !isSameRecord(base, stored))) self.failedWrites = 0;
  self.writesFrom = self.failedWrites === 0 ? now : now + 2 * retryAfter(self, self.failedWrites);
}
