/**
 * Rolls. Each member publishes a versioned list of the elections that it stands in and leads. A peer with an older
 * version requests the changes since then (Scuttlebutt: R. van Renesse et al., LADIS 2008).
 *
 * @module
 */

import { LIMITS } from "../../../limits.ts";
import type { LeaderInfo } from "../../effect.ts";
import type { MemberConfig } from "../../input.ts";
import { drop } from "../../drop.ts";
import type { Peer } from "../../membership/peer.ts";
import { send } from "../../membership/sending.ts";
import { audience, isTrusted } from "../../membership/state.ts";
import { fanout, isMesh } from "../../membership/swim.ts";
import { ENTRY_BYTES, textBytes } from "../../message/size.ts";
import { type Boot, DEFAULT_ELECTION, type ElectionName, type Roll, type RollEntry } from "../../message/message.ts";
import { metadataField } from "../../message/metadata.ts";
import { isWilling, mayLead } from "../eligibility.ts";
import { isAbsurd } from "../leader.ts";
import type { Election } from "../state.ts";
import { noteNamedTerm } from "../terms.ts";
import type { Contest, KnownLead, OwnRoll, PeerRoll } from "./state.ts";

/** Minimum time between two announcements of changes, as a fraction of the interval. */
const TOGETHER = 1 / 40;
/** Delay before missing changes are requested again, as a fraction of the interval. */
const ASK_AGAIN = 0.5;

/** Updates this member's roll entry for an election. */
export function enrol({ named, named: { roll }, ground }: Election, { election, stands, term }: RollEntry): void {
  const known = roll.entries.get(election);
  if (known?.stands === stands && known.term === term) return;
  roll.entries.delete(election);
  roll.entries.set(election, { election, stands, term, version: ++roll.version });
  named.enrolledAt = ground.now;
  forgetWithdrawals(roll);
}

/** Brings this member's roll entry up to date with its contest. */
export function enrolIn(self: Election, contest: Contest): void {
  const { election, bid, isLastResort } = contest;
  const stands = !isLastResort && !self.named.retired.has(contest);
  enrol(self, { election, stands, term: bid?.elected === true ? bid.term : 0 });
}

/**
 * Tells peers whether this member stands in named elections although its status says that it is not eligible. The entry
 * without a name carries that, which release 0.1 ignores.
 */
export function tellAside(self: Election): void {
  const { contests, roll } = self.named;
  const stands = contests.size > 0 && mayLead(self) && !isWilling(self);
  if (stands === (roll.entries.get(DEFAULT_ELECTION)?.stands ?? false)) return;
  enrol(self, { election: DEFAULT_ELECTION, stands, term: 0 });
}

/**
 * Whether peers in a large cluster may have missed the last change of this member's roll. They learn of it only by direct
 * contact. Rounds of pings are shuffled, so it takes two to meet every peer.
 */
export function isRollNews({ named, membership, ground: { now, config } }: Election): boolean {
  const peers = membership.orders.credible.size;
  return !isMesh(peers) && now - named.enrolledAt < 2 * peers / fanout(peers) * config.interval;
}

/**
 * Compacts the roll by dropping elections that this member has left. Peers that are behind receive the remaining
 * entries again.
 */
function forgetWithdrawals(roll: OwnRoll): void {
  if (roll.entries.size <= 2 * LIMITS.elections) return;
  const left = [...roll.entries.values()].filter(({ stands, term }) => stands || term > 0);
  roll.floor = roll.version;
  roll.entries.clear();
  for (const { election, stands, term } of left) {
    roll.entries.set(election, { election, stands, term, version: ++roll.version });
  }
}

/**
 * Sends roll changes to the peers that hear from this member every interval. A peer that misses them requests them.
 * Rapid changes are batched, because an application may enter a thousand elections one by one.
 */
export function tellChanges(self: Election): void {
  const { named: { roll }, ground: { now } } = self;
  if (now < nextTelling(self)) return;
  roll.toldAt = now;
  const since = roll.told < roll.floor ? 0 : roll.told;
  roll.told = roll.version;
  const rolls = changesSince(self, since, Infinity);
  for (const peer of audience(self.membership)) for (const message of rolls) send(self.membership, peer, message);
}

/** Returns when the next changes should be sent, or Infinity if there are none. */
export function nextTelling({ named: { roll }, ground: { config } }: Election): number {
  return roll.version === roll.told ? Infinity : roll.toldAt + TOGETHER * config.interval;
}

/** Answers a request for the changes since version `known`. */
export function answerRollCall(self: Election, peer: Peer, known: number): void {
  const { roll } = self.named;
  const since = known < roll.floor || known > roll.version ? 0 : known;
  for (const message of changesSince(self, since, LIMITS.rollPages)) send(self.membership, peer, message);
}

/** Returns the changes after version `since`, in at most `most` messages. */
function changesSince({ named: { roll }, ground: { config } }: Election, since: number, most: number): Roll[] {
  const rolls: Roll[] = [];
  const key = keyOf(config);
  let [from, through] = [since, since];
  let entries: RollEntry[] = [];
  let room = config.rumorBytes;
  for (const { version, ...entry } of roll.entries.values()) {
    if (version <= since) continue;
    const bytes = ENTRY_BYTES + textBytes(entry.election);
    if (entries.length > 0 && (room < bytes || entries.length >= LIMITS.electionsPerMessage)) {
      rolls.push({ kind: "roll", since: from, through, key, entries });
      if (rolls.length >= most) return rolls;
      [from, entries, room] = [through, [], config.rumorBytes];
    }
    entries.push(entry);
    room -= bytes;
    through = version;
  }
  rolls.push({ kind: "roll", since: from, through: roll.version, key, entries });
  return rolls;
}

/** Returns the key that a member's rank is computed from. */
export function keyOf({ rankKey, id }: Pick<MemberConfig, "rankKey" | "id">): string {
  return rankKey ?? id;
}

/** Records the latest roll version that a peer advertises. */
export function noteVersion(self: Election, peer: Peer, version: number): void {
  if (version === 0 || !isTrusted(self.membership, peer)) return;
  const roll = rollOf(self, peer.boot);
  roll.newest = Math.max(roll.newest, version);
  askForMore(self, peer, roll);
}

/** Applies a peer's roll changes once all earlier changes have arrived. */
export function takeRoll(self: Election, peer: Peer, message: Roll): void {
  if (!isTrusted(self.membership, peer)) return;
  const roll = rollOf(self, peer.boot);
  roll.newest = Math.max(roll.newest, message.through);
  if (message.since > roll.known) {
    // Datagrams can arrive out of order.
    if (roll.early.size < LIMITS.rollPages) roll.early.set(message.since, message);
  } else if (message.through > roll.known) {
    for (let next: Roll | undefined = message; next !== undefined;) {
      applyRoll(self, roll, next);
      next = roll.early.get(roll.known);
      roll.early.delete(roll.known);
    }
    for (const since of roll.early.keys()) if (since < roll.known) roll.early.delete(since);
  }
  askForMore(self, peer, roll);
}

function applyRoll(self: Election, roll: PeerRoll, { since, through, key, entries }: Roll): void {
  roll.known = through;
  roll.key = key;
  self.named.isDirty = true;
  self.named.rollChanges += 1;
  if (since === 0) {
    roll.isAside = false;
    for (const { election } of [...roll.entries.values()]) clear(self, roll, election);
  }
  // A change of leader alone does not trigger rebalancing.
  let isUnrest = false;
  for (const entry of entries) {
    isUnrest ||= roll.entries.get(entry.election)?.stands !== entry.stands;
    takeEntry(self, roll, entry);
  }
  if (isUnrest) noteUnrest(self);
}

function takeEntry(self: Election, roll: PeerRoll, entry: RollEntry): void {
  const { election, stands, term } = entry;
  if (election === DEFAULT_ELECTION) return void (roll.isAside = stands);
  if (isAbsurd(self, term)) return drop(self.ground, "absurd-term");
  if (!stands && term === 0) return clear(self, roll, election);
  if (!roll.entries.has(election) && roll.entries.size >= LIMITS.elections) return;
  roll.entries.set(election, entry);
  noteNamedTerm(self, election, term);
  reviewLead(self, election);
}

function clear(self: Election, roll: PeerRoll, election: ElectionName): void {
  if (roll.entries.delete(election)) reviewLead(self, election);
}

function askForMore(self: Election, peer: Peer, roll: PeerRoll): void {
  const { now, config } = self.ground;
  if (roll.known >= roll.newest || now - roll.askedAt < ASK_AGAIN * config.interval) return;
  roll.askedAt = now;
  send(self.membership, peer, { kind: "roll-call", known: roll.known });
}

function rollOf({ named: { rolls }, ground: { now } }: Election, boot: Boot): PeerRoll {
  const known = rolls.get(boot);
  if (known !== undefined) return known;
  const roll: PeerRoll = {
    boot,
    since: now,
    key: "",
    isAside: false,
    known: 0,
    newest: 0,
    askedAt: -Infinity,
    early: new Map(),
    entries: new Map(),
  };
  rolls.set(boot, roll);
  return roll;
}

/** Discards the rolls of removed peers. */
export function forgetGone(self: Election): void {
  const { named: { rolls, departures }, membership: { byBoot }, ground: { now, config } } = self;
  for (const [boot, roll] of rolls) {
    if (byBoot.has(boot)) continue;
    rolls.delete(boot);
    const recent = (departures.get(roll.key) ?? []).filter((at) => now - at < MEMORY * config.timeout);
    departures.delete(roll.key);
    departures.set(roll.key, [...recent.slice(-1), now]);
    for (const key of departures.keys()) {
      if (departures.size <= LIMITS.officeRecords) break;
      departures.delete(key);
    }
    for (const { election, term } of roll.entries.values()) if (term > 0) reviewLead(self, election);
  }
}

/** How long a departure is remembered, in timeouts. */
const MEMORY = 10;

/** Schedules a rebalance within a timeout. It never postpones one, because the changes may never stop. */
export function noteUnrest({ named, ground: { now, config } }: Election): void {
  named.rebalanceAt = Math.min(named.rebalanceAt, now + config.timeout);
}

/** Handles a change of the members, or of a weight or an eligibility. */
export function noteRankChange(self: Election): void {
  const { named } = self;
  noteUnrest(self);
  named.isDirty = true;
  named.rollChanges += 1;
}

/** Records that a peer's leadership has ended, as reported by a release rather than its roll. */
export function noteReleased(self: Election, boot: Boot, election: ElectionName, term: number): void {
  const roll = self.named.rolls.get(boot);
  const entry = roll?.entries.get(election);
  if (entry === undefined || entry.term === 0 || entry.term > term) return;
  roll!.entries.set(election, { ...entry, term: 0 });
  reviewLead(self, election);
}

/** Determines an election's leader: the member that reports leading with the highest term. */
export function reviewLead(self: Election, election: ElectionName): void {
  const { named: { contests, open, rolls, leads }, membership: { byBoot }, ground: { config, now } } = self;
  const own = contests.get(election)?.bid;
  let lead: KnownLead | undefined = own?.elected === true ? { boot: config.boot, term: own.term } : undefined;
  // A leader ignores what peers reported earlier, except with quorum "none", which allows two leaders.
  const others = lead === undefined || config.quorum === "none" ? rolls.values() : [];
  for (const { boot, entries } of others) {
    const term = byBoot.has(boot) ? entries.get(election)?.term ?? 0 : 0;
    if (term > (lead?.term ?? 0)) lead = { boot, term };
  }
  const known = leads.get(election);
  const contest = contests.get(election);
  if (contest !== undefined) {
    if (lead !== undefined) {
      contest.openSince = undefined;
      contest.heir = undefined;
      contest.failures = 0;
      open.delete(contest);
    } else if (contest.openSince === undefined) {
      contest.openSince = now;
      if (contest.bid === undefined) open.add(contest);
      self.named.isDirty = true;
    }
  }
  if (known?.boot === lead?.boot && known?.term === lead?.term) return;
  if (lead === undefined) leads.delete(election);
  else leads.set(election, lead);
  self.ground.effects.push({ kind: "leader", election, leader: infoOf(self, lead) });
}

/** Returns an election's leader with its fencing token. */
export function leaderIn(self: Election, election: ElectionName): LeaderInfo | undefined {
  return infoOf(self, self.named.leads.get(election));
}

function infoOf({ ground: { config }, membership }: Election, lead: KnownLead | undefined): LeaderInfo | undefined {
  if (lead === undefined) return undefined;
  const holder = lead.boot === config.boot ? config : membership.byBoot.get(lead.boot);
  return holder && { id: holder.id, source: holder.address, token: lead.term, ...metadataField(holder.metadata) };
}
