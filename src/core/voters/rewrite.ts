/**
 * Builds the next version of the witness's record. A set of voters is dropped only when it has lapsed: no lease that
 * was counted with it as the current set remains, or can arise. While a lease under an older set may last, that set
 * therefore stays in the record, and a newer lease needs half of its voters too.
 *
 * A set lapses a timeout after half of its voters have adopted a later set or ended, or an outage after a notice was
 * written. A notice is a flag that stops the witness's answers from prolonging leases. A blank is a record without sets
 * that replaces a lost record, and begins a new lineage of versions. The base is what the witness was last seen to
 * hold.
 *
 * The wait for a notice outlives the members that wait, because they write its progress to the record as `stood`. When
 * a text with `stood` is stored, the witness has confirmed nothing for that long.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type { Ticket } from "../input.ts";
import { cookieOf } from "../message/cookie.ts";
import type { Boot } from "../message/message.ts";
import { keyOf, lists, type Need, type RecordedSet, type Waiter, type WitnessRecord } from "../message/record.ts";
import { expect } from "../util/invariant.ts";
import { createNonces } from "../util/nonce.ts";
import { knownPlace } from "./ends.ts";
import type { Process, Recorded } from "./state.ts";
import { halfOf } from "./voter_set.ts";

/** A choice of voters. See `RecordedSet`. */
export interface NewSet extends Pick<RecordedSet, "timeout" | "outage"> {
  readonly voters: readonly Process[];
}

/** What a write is to change. */
export interface Change {
  /** The sets that stay. All others must have lapsed. */
  readonly keep: readonly RecordedSet[];
  /** The new current set, if any. */
  readonly append?: NewSet;
  readonly notice: boolean;
  /** Whom a notice names as its waiter: this member, with its need, or the base's waiter, which is then refused. */
  readonly waiter?: Need | "refused";
  /** Whether it begins a new lineage. See {@linkcode mayRenew}. */
  readonly renews?: boolean;
}

/** What to write: the first record of a cluster, a blank, how long a notice has stood, or the next version. */
export type Draft = { readonly found: NewSet } | "blank" | "stood" | Change;

/**
 * The share of an outage for which a member must have seen a notice itself, whatever `stood` says. A backup restores
 * `stood` too. The share is longer than the time between a leader's reads, so running voters replace that record first.
 */
export const OWN_SHARE = 1 / 5;

/**
 * Notes when half of a set's voters have first adopted a later set or have ended. The set lapses a timeout after that.
 */
export function reviewMoves(self: Recorded): void {
  const { record, shown, ended, movedAt, owner: { now, config } } = self;
  if (record === undefined || (record.sets.length === 1 && ended.size === 0)) return;
  record.sets.forEach((set, index) => {
    const later = record.sets[index + 1]?.number ?? Infinity;
    const versionOf = (boot: Boot): number => boot === config.boot ? record.version : shown.get(boot) ?? 0;
    const moved = set.voters.filter(({ boot }) => ended.has(boot) || versionOf(boot) >= later);
    if (moved.length >= halfOf(set.voters.length) && !movedAt.has(keyOf(set))) movedAt.set(keyOf(set), now);
  });
}

/**
 * Returns when the last votes expire that half of a set gave while the set was current. Infinity until half of it has
 * adopted a later set or ended.
 */
export function outvotedAt(self: Recorded, set: RecordedSet): number {
  const { movedAt } = self;
  if (isOfPredecessors(self, set)) return -Infinity;
  return movedAt.size === 0 ? Infinity : (movedAt.get(keyOf(set)) ?? Infinity) + set.timeout;
}

/**
 * Whether half of a set had gone before this member started as the only running member. No lease since that moment can
 * rest on their votes.
 */
function isOfPredecessors({ predecessors }: Recorded, { voters }: RecordedSet): boolean {
  if (predecessors === undefined || predecessors.size === 0) return false;
  return voters.filter(({ place }) => predecessors.has(place)).length >= halfOf(voters.length);
}

/**
 * Returns when a set of this member's record lapses. A notice counts only while the witness holds that very version, so
 * that the write which drops the set fails if anybody has removed the notice.
 */
export function lapsesAt(self: Recorded, set: RecordedSet): number {
  const { base, record } = self;
  return Math.min(outvotedAt(self, set), base === record && record!.notice ? waitEnds(self, set.outage) : Infinity);
}

/** Returns when the base's notice has stood for an outage. */
function waitEnds({ noticeSince, baseAt }: Recorded, outage: number): number {
  return Math.max(noticeSince + outage, baseAt + OWN_SHARE * outage);
}

/** Returns for how many whole ms the base's notice has stood at least, if the witness still holds that version. */
export function stoodFor({ noticeSince, owner: { now } }: Recorded): number {
  return Math.floor(now - noticeSince);
}

/** Returns the base as the witness was last seen to hold it, with its `stood` and `waiter`. */
export function storedBase({ base, stood, waiter }: Recorded): WitnessRecord | null | undefined {
  if (!base || (stood === undefined && waiter === undefined)) return base;
  return { ...base, ...stood !== undefined && { stood }, ...waiter && { waiter } };
}

/**
 * Whether a write may begin a new lineage. A notice must have stood for the outage of every set, so that no lease of
 * the old lineage is left.
 */
export function mayRenew(self: Recorded): boolean {
  const { base, record, owner: { now } } = self;
  return base === record && record?.notice === true && record.sets.every(({ outage }) => now >= waitEnds(self, outage));
}

/** Returns when the blank that is the base may get a set. No lease of an earlier lineage is left by then. */
export function blankEnds(self: Recorded): number {
  return waitEnds(self, blankOutage(self));
}

/** Returns the ms for which the blank that is the base must stand. */
export function blankOutage({ base, record, config }: Recorded): number {
  return Math.max(config.outage, base!.outage, record?.outage ?? 0);
}

/**
 * Whether nothing shows that a cluster has existed. This member has adopted no record, and the witness holds none, or
 * only a blank whose writer knew of no cluster either.
 */
export function knowsNoCluster({ base, record }: Recorded): boolean {
  return record === undefined && (base === null || (base?.sets.length === 0 && base.floor === 0));
}

/** Asks the witness for the record. */
export function sendRead(self: Recorded): void {
  self.owner.effects.push({ kind: "witness", ticket: ticketOf(self, false) });
}

/** Asks the witness to replace the base, and returns the new record. `term` is the highest term known here. */
export function sendWrite(self: Recorded, draft: Draft, term: number): WitnessRecord {
  const base = storedBase(self);
  expect(base !== undefined, "a write follows a read");
  const next = recordFor(self, draft, Math.max(term, self.highestTerm));
  self.writes += 1;
  self.owner.effects.push({ kind: "witness", ticket: ticketOf(self, true), swap: { base: base!, next } });
  return next;
}

function ticketOf({ adoptions, owner: { now, wall } }: Recorded, isWrite: boolean): Ticket {
  return { sentAt: { now, wall }, adoptions, isWrite };
}

function recordFor(self: Recorded, draft: Draft, floor: number): WitnessRecord {
  if (draft === "blank") return blank(self, floor);
  if (draft === "stood") return withStood(self);
  return "found" in draft ? found(self, draft.found, floor) : rewrite(self, draft, floor);
}

/** Returns the base with a higher `stood`. The version stays, because a new one would restart the peers' wait. */
function withStood(self: Recorded): WitnessRecord {
  const stood = stoodFor(self);
  expect(self.base?.notice === true && stood > (self.stood ?? 0), "within a version, only a notice's age grows");
  return { ...storedBase(self)!, stood };
}

/** Returns the version that follows this member's record, or follows a blank. */
function rewrite(self: Recorded, { keep, append, notice, renews, ...change }: Change, floor: number): WitnessRecord {
  const { base, record, ended, owner: { now } } = self;
  const old = base?.sets ?? [];
  expect(
    base !== null && (old.length > 0 ? base === record : now >= blankEnds(self)),
    "only a blank replaces a lost record",
  );
  expect(old.every((set) => keep.includes(set) || now >= lapsesAt(self, set)), "a set is dropped once it has lapsed");
  expect(append !== undefined || keep.includes(old.at(-1)!), "an outgoing set never becomes current again");
  expect(!renews || (keep.length === 0 && mayRenew(self)), "a new lineage follows a notice, and keeps no set");
  const version = base!.version + 1;
  const sets = [...old.filter((set) => keep.includes(set)), ...append ? [setOf(self, append, version)] : []];
  expect(sets.length <= LIMITS.recordedSets, "a record has room for its sets");
  const waiter = notice ? waiterFor(self, change.waiter) : undefined;
  return {
    lineage: renews ? drawLineage(self) : base!.lineage,
    version,
    sets,
    notice,
    ...notice && base!.notice && append === undefined && { stood: stoodFor(self) },
    ...waiter && { waiter },
    ended: [...ended].filter((boot) => lists(sets, boot)),
    floor,
    outage: Math.max(self.config.outage, ...sets.map(({ outage }) => outage)),
  };
}

/** Policy does not name the process, because a false place could end a voter that runs. */
function waiterFor({ waiter, place, owner: { config } }: Recorded, named: Change["waiter"]): Waiter | undefined {
  if (named === "refused") return waiter && { ...waiter, isRefused: true };
  return named && { address: config.address, boot: config.boot, place, has: named, isRefused: false };
}

/** Returns the first record of a new cluster. It is safe only if no member of an earlier one runs. */
function found(self: Recorded, set: NewSet, floor: number): WitnessRecord {
  const { base, config: { founding, outage } } = self;
  expect(knowsNoCluster(self), "a member that knows of a record founds none");
  expect(founding === "quick" || (founding === "when-heard" && base === null), "a patient member waits for a blank");
  return { ...blank(self, floor), sets: [setOf(self, set, 1)], notice: false, outage };
}

/** Returns the record that replaces one that is missing or has gone back. Nobody adopts it. */
function blank(self: Recorded, floor: number): WitnessRecord {
  const { base, record, config } = self;
  return {
    lineage: drawLineage(self),
    version: 1,
    sets: [],
    notice: true,
    ended: [],
    // A floor of 0 means that the writer knew of no cluster. A member with `founding: "quick"` would then not wait.
    floor: Math.max(floor, record === undefined ? 0 : 1),
    outage: Math.max(config.outage, record?.outage ?? 0, base?.outage ?? 0),
  };
}

function setOf(self: Recorded, { voters, timeout, outage }: NewSet, number: number): RecordedSet {
  expect(voters.length > 0 && voters.length <= LIMITS.recordedVoters, "a set has voters, and room for them");
  // If the record is lost, a new member waits only for the outage in its options. No set may have a longer one.
  expect(outage <= self.config.outage, "a set has at most its writer's outage");
  const withPlaces = voters.map(({ address, boot }) => ({ address, boot, place: knownPlace(self, boot) }));
  return { voters: withPlaces, timeout, outage, number };
}

/** Draws the id of a new lineage from both clocks. A restored machine would repeat a counter or a random number. */
function drawLineage({ writes, owner: { now, wall, config } }: Recorded): string {
  return cookieOf(createNonces(config.nonceSeed).cookieKey, `lineage ${writes} ${now} ${wall}`, config.boot);
}
