/**
 * The rules by which a member adopts the witness's record, and takes its sets as the voters.
 * `docs/internals/protocol.md` gives the argument.
 *
 * A lineage is the series of versions since a record was created. The witness confirms a record by answering with it
 * while it has no notice, which would announce that its voters will be dropped. Leases need a recent confirmation.
 *
 * @module
 */

import type { Instant, Ticket } from "../input.ts";
import type { Mutable } from "../message/blank.ts";
import type { Boot } from "../message/message.ts";
import {
  currentOf,
  isSameRecord,
  keyOf,
  lists,
  type RecordedSet,
  type RecordStatus,
  type WitnessRecord,
} from "../message/record.ts";
import type { Fact } from "../util/access.ts";
import { notePlace, reviewEnds } from "./ends.ts";
import type { Recorded, Voters } from "./state.ts";
import { type Configuration, halfOf, quorumOf, VoterSet } from "./voter_set.ts";

/** The fields of a member's status that peers' leases rest on. */
export type SaidOfRecord = "lineage" | "version" | "age" | "place";

const FOREVER: Instant = { now: Infinity, wall: Infinity };
const UNCONFIRMED: Instant = { now: -Infinity, wall: -Infinity };

/**
 * Returns the ms from `then` to `at`, by whichever clock shows more. The monotonic clock may stand still during sleep.
 */
export function ageOf(then: Instant | undefined, at: Instant): number {
  return then === undefined ? Infinity : Math.max(at.now - then.now, at.wall - then.wall);
}

/** Takes a record from a peer. Only a member that has none accepts one of another lineage. */
export function takeFromPeer(self: Recorded, record: Fact<WitnessRecord>): void {
  if (record.sets.length > 0 && (self.record === undefined || isNewer(self, record))) adopt(self, record);
}

/** Takes what the witness has answered to the request with this ticket. */
export function takeFromWitness(
  self: Recorded,
  stored: WitnessRecord | null,
  { sentAt, adoptions }: Fact<Ticket>,
): void {
  const isUsable = stored !== null && stored.sets.length > 0;
  if (isUsable && isNewer(self, stored)) adopt(self, stored);
  // If this member has adopted a record since it asked, a different answer may merely be outdated, and is ignored.
  else if (adoptions === self.adoptions) {
    if (isUsable && stored.lineage !== self.record?.lineage) adopt(self, stored);
    else examine(self, stored);
  }
  if (isUsable && !stored.notice && isSameRecord(stored, self.record)) confirm(self, sentAt, 0);
}

function isNewer({ record }: Recorded, { lineage, version }: WitnessRecord): boolean {
  return lineage === record?.lineage && version > record.version;
}

function adopt(self: Recorded, record: WitnessRecord): void {
  const { shown, movedAt } = self;
  const isKin = record.lineage === self.record?.lineage;
  const keys = record.sets.map(keyOf);
  for (const boot of shown.keys()) if (!isKin || !lists(record.sets, boot)) shown.delete(boot);
  for (const key of movedAt.keys()) if (!isKin || !keys.includes(key)) movedAt.delete(key);
  self.record = asPassedOn(record);
  self.adoptions += 1;
  examine(self, record);
  followRecord(self);
}

function examine(self: Recorded, stored: WitnessRecord | null): void {
  const { now } = self.owner;
  raiseFloor(self, stored?.floor ?? 0);
  if (!isSameRecord(self.base, stored)) self.baseAt = self.noticeSince = now;
  self.base = isSameRecord(stored, self.record) ? self.record : stored && asPassedOn(stored);
  self.stood = stored?.stood;
  self.waiter = stored?.waiter;
  if (self.waiter !== undefined) notePlace(self, self.waiter.boot, self.waiter.place);
  // The text may have been stored after the request was sent, so its `stood` counts back from the answer's arrival.
  self.noticeSince = Math.min(self.noticeSince, now - (self.stood ?? 0));
}

/** Returns the record without the fields that only the witness holds. */
function asPassedOn({ stood: _stood, waiter: _waiter, ...record }: WitnessRecord): WitnessRecord {
  return record;
}

/**
 * Makes the sets of the adopted record the voters. This must happen before any answer counts under that record, and
 * again when this member gets a new boot (process id), because its own role depends on the boot.
 */
export function followRecord(self: Recorded): void {
  const { record, owner: { voters, config: { boot } } } = self;
  if (record === undefined) return;
  reviewEnds(self);
  const { sets, floor } = record;
  const current = currentOf(record);
  const outgoing = sets.slice(0, -1).map((set) => configurationFor(set, halfOf(set.voters.length)));
  const needed = quorumOf("majority", current.voters.length);
  const bounds = { timeout: current.timeout, outage: current.outage, floor };
  voters.set = new VoterSet(voters.set.version + 1, configurationFor(current, needed), outgoing, bounds);
  voters.role = lists([current], boot) ? "current" : lists(sets, boot) ? "outgoing" : "none";
  listMembers(voters);
}

function configurationFor({ voters }: RecordedSet, needed: number): Configuration {
  const addresses = voters.map(({ address }) => address);
  const boots = voters.map(({ boot }) => boot);
  return { addresses, boots, size: voters.length, needed };
}

/** Takes the members that options or discovery list. They may lead, but only the record says who votes. */
export function noteDiscovered({ owner: { voters } }: Recorded, addresses: Fact<readonly string[]>): void {
  voters.discovered = new Set(addresses.filter((address) => address !== voters.own));
  listMembers(voters);
}

function listMembers(self: Voters): void {
  const { own, set, discovered = [] } = self;
  const voters = new Set([...set.addresses].filter((address) => address !== own));
  self.proposal = { members: new Set([...discovered, ...voters]), voters, size: set.current.size, isAll: false };
}

/** Records that the witness has confirmed the record `age` ms before a request was sent, or later. */
function confirm(self: Recorded, sentAt: Instant, age: number): void {
  if (ageOf(sentAt, self.owner) + age >= ageOf(self.confirmedAt, self.owner)) return;
  self.confirmedAt = { now: sentAt.now - age, wall: sentAt.wall - age };
}

/** Takes a peer's confirmation from its answer to a claim or a ping that this member sent at `sentAt`. */
export function confirmByAnswer(self: Voters, status: RecordStatus | undefined, sentAt: Fact<Instant>): void {
  if (self.recorded !== undefined && mayCount(self, status)) confirm(self.recorded, sentAt, status!.age);
}

/** Returns when the voter set was last known to be valid. A list always is. */
export function validAt({ recorded }: Voters): Instant {
  return recorded === undefined ? FOREVER : recorded.confirmedAt ?? UNCONFIRMED;
}

/** Whether a peer has a record of this member's lineage. */
export function isKin({ record }: Recorded, status: RecordStatus | undefined): status is RecordStatus {
  return record !== undefined && status?.lineage === record.lineage;
}

/** Whether a request with this status may be answered. */
export function mayAnswer({ recorded }: Voters, status: RecordStatus | undefined): boolean {
  return recorded === undefined || isKin(recorded, status);
}

/**
 * Whether a voter's answer may count. It may not if the voter has a newer record: the set under which this member would
 * count the vote may be about to be dropped.
 */
export function mayCount({ recorded }: Voters, status: RecordStatus | undefined): boolean {
  return recorded === undefined || (isKin(recorded, status) && status.version <= recorded.record!.version);
}

/**
 * Whether this member answers requests for votes. With a witness, every member does until it has ended, because a
 * record that it has not seen yet may list it as a voter.
 */
export function mayVote({ recorded, role }: Voters): boolean {
  return recorded === undefined ? role !== "none" : !recorded.ended.has(recorded.owner.config.boot);
}

/** Takes the status of the process `boot`. */
export function noteStatus(self: Recorded, boot: Boot, status: Fact<RecordStatus>): void {
  const { shown, record } = self;
  notePlace(self, boot, status.place);
  if (!isKin(self, status)) return;
  if (status.version > (shown.get(boot) ?? 0) && lists(record!.sets, boot)) shown.set(boot, status.version);
}

/**
 * Fills in this member's status. It must show a record at least as new as that under which its message's votes were
 * given.
 */
export function sayRecord({ record, confirmedAt, place, owner }: Recorded, status: Mutable<RecordStatus>): void {
  void ({
    lineage: status.lineage = record?.lineage ?? "",
    version: status.version = record?.version ?? 0,
    age: status.age = ageOf(confirmedAt, owner),
    place: status.place = place,
  } satisfies Pick<RecordStatus, SaidOfRecord>);
}

/**
 * Records a term that has been used. This member's later terms exceed it, and the next record that it writes has a
 * `floor` of at least that term.
 */
export function raiseFloor(self: Recorded, term: number): void {
  self.highestTerm = Math.max(self.highestTerm, term);
}

/** Returns the highest term in a record, or in the status of a peer with a record. */
export function recordedTerm({ recorded }: Voters): number {
  return recorded?.highestTerm ?? 0;
}
