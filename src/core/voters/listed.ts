/**
 * Voters that options or discovery list. A voter that a new list drops may have helped a member with the old list to a
 * lease. So it stays in an outgoing configuration, of which a leader needs a quorum too, until it is retired.
 *
 * @module
 */

import type { List } from "../input.ts";
import type { Fact } from "../util/access.ts";
import type { Listed, Process, Proposal, Role, Voters } from "./state.ts";
import { configurationOf, VoterSet } from "./voter_set.ts";

/**
 * Adopts a list. `isDelisted` is as in {@linkcode setDelisted}. If the number of voters has shrunk, a leader needs a
 * quorum of the former number too for one more timeout.
 */
export function takeVoters(self: Listed, list: Fact<List>, isDelisted: boolean): void {
  const { dropped, owner: { now, config, voters } } = self;
  const before = voters.proposal;
  const proposal = proposalOf(list, config.address);
  if (proposal.size < before.size && before.size !== Infinity) {
    self.former = { size: Math.max(self.former?.size ?? 0, before.size), until: now + config.timeout };
  }
  for (const address of before.voters) dropped.add(address);
  for (const address of proposal.voters) dropped.delete(address);
  voters.proposal = proposal;
  self.wasNamed ||= list.addresses.includes(config.address);
  self.roleByList = roleIn(self, list);
  setDelisted(self, isDelisted);
}

function proposalOf({ addresses, voters, clusterSize }: List, own: string): Proposal {
  const others = (list: readonly string[]): Set<string> => new Set(list.filter((each) => each !== own));
  return {
    members: others([...addresses, ...voters ?? []]),
    voters: others(voters ?? addresses),
    size: clusterSize,
    isAll: voters === undefined,
  };
}

function roleIn({ wasNamed, owner: { voters: { kind, own } } }: Listed, { addresses, voters }: List): Role {
  if (!kind.hasVotes) return "current";
  if (voters !== undefined) return voters.includes(own) ? "current" : "none";
  // Peers count a delisted voter as long as it lives, so it goes on answering them.
  return wasNamed && !addresses.includes(own) ? "outgoing" : "current";
}

/**
 * Sets whether the peers' lists have dropped this member. That can turn a current voter into an outgoing one, but never
 * gives it a greater role than its own list does.
 */
export function setDelisted(self: Listed, isDelisted: boolean): void {
  const { roleByList, owner: { voters } } = self;
  voters.role = isDelisted && roleByList === "current" && voters.kind.hasVotes ? "outgoing" : roleByList;
  rebuild(self);
}

/** Records that a voter may have given a vote just now. */
export function notePromise({ promises, owner: { now, config, voters } }: Listed, { address, boot }: Process): void {
  const known = promises.get(address);
  if (known !== undefined) {
    known.boot = boot;
    known.until = now + config.timeout;
  } else if (voters.set.isVoter(address)) promises.set(address, { boot, until: now + config.timeout });
}

/** Stops counting a dropped voter, unless a vote that this member knows of may be in force. Returns whether it did. */
export function retire(self: Listed, address: string): boolean {
  const { dropped, promises, owner: { now } } = self;
  if (now < (promises.get(address)?.until ?? -Infinity) || !dropped.delete(address)) return false;
  promises.delete(address);
  rebuild(self);
  return true;
}

/** Forgets the larger number of voters that applied before the list shrank, once a timeout has passed. */
export function reviewSize({ listed }: Voters): void {
  if (listed?.former === undefined || listed.owner.now < listed.former.until) return;
  listed.former = undefined;
  rebuild(listed);
}

/** Whether a list has dropped the voter, and it counts until it is retired. */
export function isDropped({ listed }: Voters, address: string): boolean {
  return listed?.dropped.has(address) === true;
}

/** Whether a dropped voter is not even listed as a member. It may finish a lead, but not begin one. */
export function isDelisted(self: Voters, address: string): boolean {
  return isDropped(self, address) && !self.proposal.members.has(address);
}

function rebuild({ dropped, former, owner: { config: { quorum }, voters: self } }: Listed): void {
  const { own, role, proposal: { voters, size } } = self;
  const current = configurationOf(quorum, [...role === "current" ? [own] : [], ...voters], size);
  const everybody = [...current.addresses, ...dropped, ...role === "outgoing" ? [own] : []];
  const all = configurationOf(quorum, everybody, Math.max(size, former?.size ?? 0));
  const isSame = all.size === current.size && everybody.length === current.addresses.length;
  self.set = new VoterSet(self.set.version + 1, current, isSame ? [] : [all]);
}
