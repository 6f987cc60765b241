/**
 * The only writer of the voter set. Options and discovery propose voters. One that a proposal drops stays in an outgoing
 * configuration until it is retired, because it may have helped a member with the old list to a lease.
 * With a witness they only list members, and the set follows the record.
 *
 * @module
 */

import { lists, type RecordedSet } from "../message/record.ts";
import { createRecorded, type Recorded } from "./recorded.ts";
import { type Configuration, configurationOf, halfOf, quorumOf, type QuorumRule, VoterSet } from "./voter_set.ts";

/** Where this member's own vote counts. */
export type Role = "current" | "outgoing" | "none";

/** What options or discovery say. Neither list includes this member. */
export interface Proposal {
  /** The members that may lead, whether or not they vote. */
  readonly members: ReadonlySet<string>;
  readonly voters: ReadonlySet<string>;
  /** The number of voters, including this member if it votes. Infinity until it is known. */
  readonly size: number;
  /** Whether every member votes. */
  readonly isAll: boolean;
}

/** A member's voter set, and what it follows from. Times are monotonic ms. */
export interface Voters {
  readonly own: string;
  readonly rule: QuorumRule;
  set: VoterSet;
  proposal: Proposal;
  role: Role;
  /** The peers that a proposal has dropped, until they are retired. */
  readonly dropped: Set<string>;
  /** A larger size that applied before. A peer may lead on votes counted under it `until` then. */
  former: { readonly size: number; readonly until: number } | undefined;
  /** Present with a witness. */
  readonly recorded: Recorded | undefined;
  /** With a witness, the peers that options or discovery list, once they have. */
  discovered: ReadonlySet<string> | undefined;
}

/** Creates the voters of a new member. No number of votes is a majority until a proposal gives the size. */
export function createVoters(own: string, rule: QuorumRule, hasWitness = false): Voters {
  return {
    own,
    rule,
    role: hasWitness ? "none" : "current",
    dropped: new Set(),
    former: undefined,
    recorded: hasWitness ? createRecorded() : undefined,
    discovered: undefined,
    set: new VoterSet(0, configurationOf(rule, hasWitness ? [] : [own], Infinity)),
    proposal: { members: new Set(), voters: new Set(), size: Infinity, isAll: true },
  };
}

/** Adopts a proposal. A smaller size applies to the outgoing configuration only at `settlesAt`. */
export function propose(self: Voters, proposal: Proposal, role: Role, settlesAt: number): void {
  const { size, voters } = self.proposal;
  if (proposal.size < size && size !== Infinity) {
    self.former = { size: Math.max(self.former?.size ?? 0, size), until: settlesAt };
  }
  for (const address of voters) self.dropped.add(address);
  for (const address of proposal.voters) self.dropped.delete(address);
  self.proposal = proposal;
  setRole(self, role);
}

/** Changes where this member's own vote counts. */
export function setRole(self: Voters, role: Role): void {
  self.role = role;
  rebuild(self);
}

/** Stops counting a dropped voter. None of its promises may still be in force. */
export function retire(self: Voters, address: string): void {
  self.dropped.delete(address);
  rebuild(self);
}

/** Forgets the former size once its time is over. */
export function reviewSize(self: Voters, now: number): void {
  if (self.former === undefined || now < self.former.until) return;
  self.former = undefined;
  rebuild(self);
}

/** Whether a dropped voter is not even listed as a member. It may finish a lead, but not begin one. */
export function isDelisted({ dropped, proposal }: Voters, address: string): boolean {
  return dropped.has(address) && !proposal.members.has(address);
}

/** With a witness: takes the members that options or discovery list. */
export function noteDiscovered(self: Voters, addresses: readonly string[]): void {
  self.discovered = new Set(addresses.filter((address) => address !== self.own));
  listMembers(self);
}

/** Makes the sets of the adopted record the voters. `boot` is this member. */
export function followRecord(self: Voters, boot: string): void {
  const { sets } = self.recorded!.record!;
  const outgoing = sets.slice(0, -1).map((set) => configurationFor(set, halfOf(set.voters.length)));
  const current = sets.at(-1)!;
  const needed = quorumOf("majority", current.voters.length);
  self.set = new VoterSet(self.set.version + 1, configurationFor(current, needed), outgoing);
  self.role = lists([current], boot) ? "current" : lists(sets, boot) ? "outgoing" : "none";
  listMembers(self);
}

function configurationFor({ voters }: RecordedSet, needed: number): Configuration {
  const [addresses, boots] = [voters.map(({ address }) => address), voters.map(({ boot }) => boot)];
  return { addresses, boots, size: voters.length, needed };
}

function listMembers(self: Voters): void {
  const { own, set, discovered = [] } = self;
  const voters = new Set([...set.addresses].filter((address) => address !== own));
  self.proposal = { members: new Set([...discovered, ...voters]), voters, size: set.current.size, isAll: false };
}

function rebuild(self: Voters): void {
  const { own, rule, role, dropped, former, proposal: { voters, size } } = self;
  const current = configurationOf(rule, [...role === "current" ? [own] : [], ...voters], size);
  const everybody = [...current.addresses, ...dropped, ...role === "outgoing" ? [own] : []];
  const all = configurationOf(rule, everybody, Math.max(size, former?.size ?? 0));
  const isSame = all.size === current.size && everybody.length === current.addresses.length;
  self.set = new VoterSet(self.set.version + 1, current, isSame ? [] : [all]);
}
