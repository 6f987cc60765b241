/**
 * What a member knows of the witness's record, and the rules by which it adopts one. `docs/protocol.md` gives the
 * argument.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type { Boot } from "../message/message.ts";
import { isSameRecord, keyOf, lists, type RecordStatus, type WitnessRecord } from "../message/record.ts";

/** A time on both clocks of this member, in ms. */
export interface Moment {
  readonly now: number;
  readonly wall: number;
}

/** A member's knowledge of the record. Plain times are monotonic ms. */
export interface Recorded {
  /** Has been stored, and is no blank. Its version never falls, and only the witness changes its lineage. */
  record: WitnessRecord | undefined;
  adoptions: number;
  /** What the next write replaces: `null` if there is no record, undefined until that is known. */
  base: WitnessRecord | null | undefined;
  /** When this member first saw the base. It was stored before. */
  baseAt: number;
  /** No later than a time at which the witness held this member's record, or an older one, free of a notice. */
  confirmedAt: Moment | undefined;
  /** The latest such time that any peer has reported. It may be too late by a datagram's delay, so no lease uses it. */
  reportedAt: Moment | undefined;
  /** The highest version that each listed voter has shown, in this lineage. */
  readonly shown: Map<Boot, number>;
  /** Processes that will never vote again. Silence is no end. */
  readonly ended: Set<Boot>;
  /** By `keyOf` a set: since when half of it is known to have adopted a later set, or to have ended. */
  readonly movedAt: Map<string, number>;
  /** If this member started alone: the places of those that had gone before. No running member ever got their votes. */
  predecessors: ReadonlySet<string> | undefined;
  /** Whether a member that hears a quorum has written the record since this one last heard a quorum. */
  isCutOff: boolean;
  /** The highest term in a peer's status or a record. */
  highestTerm: number;
}

/** Creates the knowledge of a member that has just started. */
export function createRecorded(): Recorded {
  return {
    record: undefined,
    adoptions: 0,
    base: undefined,
    baseAt: -Infinity,
    confirmedAt: undefined,
    reportedAt: undefined,
    shown: new Map(),
    ended: new Set(),
    movedAt: new Map(),
    highestTerm: 0,
    predecessors: undefined,
    isCutOff: false,
  };
}

/** Returns the ms since then. The monotonic clock may have stood still while the machine slept. */
export function ageOf(then: Moment | undefined, at: Moment): number {
  return then === undefined ? Infinity : Math.max(at.now - then.now, at.wall - then.wall);
}

/** Returns the ms since the witness last confirmed the record, to this member or a peer. No lease may rest on it. */
export function reportedAge({ confirmedAt, reportedAt }: Recorded, at: Moment): number {
  return Math.min(ageOf(confirmedAt, at), ageOf(reportedAt, at));
}

/** Takes a record from a peer. Only a member that has none accepts one of another lineage. */
export function takeFromPeer(self: Recorded, record: WitnessRecord, now: number): void {
  if (record.sets.length > 0 && (self.record === undefined || isNewer(self, record))) adopt(self, record, now);
}

/** Takes what the witness has answered to a request that was sent at `sentAt`, after that many `adoptions`. */
export function takeFromWitness(
  self: Recorded,
  stored: WitnessRecord | null,
  { sentAt, adoptions }: { readonly sentAt: Moment; readonly adoptions: number },
  at: Moment,
): void {
  const isUsable = stored !== null && stored.sets.length > 0;
  if (isUsable && isNewer(self, stored)) adopt(self, stored, at.now);
  // Otherwise the answer may only be older than what this member has adopted since.
  else if (adoptions === self.adoptions) {
    if (isUsable && stored.lineage !== self.record?.lineage) adopt(self, stored, at.now);
    else examine(self, stored, at.now);
  }
  if (isUsable && !stored.notice && isSameRecord(stored, self.record)) confirm(self, sentAt, 0, at);
}

function isNewer({ record }: Recorded, { lineage, version }: WitnessRecord): boolean {
  return lineage === record?.lineage && version > record.version;
}

function adopt(self: Recorded, record: WitnessRecord, now: number): void {
  const { shown, movedAt } = self;
  const isKin = record.lineage === self.record?.lineage;
  const keys = record.sets.map(keyOf);
  for (const boot of shown.keys()) if (!isKin || !lists(record.sets, boot)) shown.delete(boot);
  for (const key of movedAt.keys()) if (!isKin || !keys.includes(key)) movedAt.delete(key);
  self.record = record;
  self.adoptions += 1;
  examine(self, record, now);
  for (const boot of record.ended) noteEnded(self, boot);
}

function examine(self: Recorded, stored: WitnessRecord | null, now: number): void {
  raiseFloor(self, stored?.floor ?? 0);
  if (!isSameRecord(self.base, stored)) self.baseAt = now;
  self.base = isSameRecord(stored, self.record) ? self.record : stored;
}

/** Records that the witness has confirmed the record `age` ms before a request was sent, or later. */
function confirm(self: Recorded, sentAt: Moment, age: number, at: Moment): void {
  if (ageOf(sentAt, at) + age >= ageOf(self.confirmedAt, at)) return;
  self.confirmedAt = { now: sentAt.now - age, wall: sentAt.wall - age };
}

/** Takes a peer's confirmation from its answer to a request that this member sent at `sentAt`. */
export function confirmByAnswer(self: Recorded, status: RecordStatus, sentAt: Moment, at: Moment): void {
  if (mayCount(self, status)) confirm(self, sentAt, status.age, at);
}

/** Whether a peer has a record of this member's lineage. */
export function isKin({ record }: Recorded, status: RecordStatus | undefined): status is RecordStatus {
  return record !== undefined && status?.lineage === record.lineage;
}

/** Whether a voter's answer may count. One with a newer record may belong to a set that is about to be dropped. */
export function mayCount(self: Recorded, status: RecordStatus | undefined): status is RecordStatus {
  return isKin(self, status) && status.version <= self.record!.version;
}

/** Takes note of the status of the process `boot`, which is of this member's lineage. */
export function noteStatus(self: Recorded, boot: Boot, { version, age }: RecordStatus, at: Moment): void {
  const { shown, record } = self;
  if (version > (shown.get(boot) ?? 0) && lists(record!.sets, boot)) shown.set(boot, version);
  if (age < ageOf(self.reportedAt, at)) self.reportedAt = { now: at.now - age, wall: at.wall - age };
}

/** Records a term that later ones, and the floor of the next write, must not be below. */
export function raiseFloor(self: Recorded, term: number): void {
  self.highestTerm = Math.max(self.highestTerm, term);
}

/** Records that a process will never vote again. */
export function noteEnded({ ended, record }: Recorded, boot: Boot): void {
  ended.add(boot);
  for (const oldest of ended) {
    if (ended.size <= LIMITS.endedProcesses) break;
    if (!lists(record?.sets ?? [], oldest)) ended.delete(oldest);
  }
}

/** Records that no other member ran at some moment before this one started, and who had gone by then. */
export function noteAlone(self: Recorded, gone: readonly string[]): void {
  self.predecessors = new Set(gone);
}

/** Records whether the voters run beyond this member's reach. */
export function setCutOff(self: Recorded, isCutOff: boolean): void {
  self.isCutOff = isCutOff;
}
