/**
 * How the choice of voters uses what the platform tells through discovery: the members' zones, and which of them it is
 * about to kill.
 *
 * @module
 */

import { leadIn } from "../election/state.ts";
import type { Peer } from "../membership/peer.ts";
import type { Nominee } from "./domains.ts";
import { isLeaving, statusOf, type WitnessState, type Zones } from "./state.ts";

/** Whether this member's discovery tells of zones or of terminating members. */
export function followsPlatform({ zones, terminating }: WitnessState): boolean {
  return zones !== undefined || terminating.length > 0;
}

/**
 * Whether this member's choice may go by the platform. Without a leader, every member tends the set. One that is older,
 * or has another discovery, would then write its own choice back, and the two would overwrite each other for ever.
 */
function mayFollowPlatform(self: WitnessState, staying: readonly Peer[]): boolean {
  if (!followsPlatform(self)) return false;
  return leadIn(self.election) !== undefined ||
    staying.every((peer) => statusOf(self, peer)?.followsPlatform !== false);
}

/** Returns the members' zones if those are the failure domains, as when this member and the `staying` peers span several. */
export function zonesOf(self: WitnessState, staying: readonly Peer[]): Zones | undefined {
  const { zones, terminating, context: { config } } = self;
  if (zones === undefined || !mayFollowPlatform(self, staying)) return undefined;
  const addresses = staying.map(({ address }) => address);
  if (!isLeaving(self)) addresses.push(config.address);
  const spanned = addresses.flatMap((address) => terminating.includes(address) ? [] : zones[address] ?? []);
  return spanned.some((zone) => zone !== spanned[0]) ? zones : undefined;
}

/**
 * Leaves out the nominees that are terminating, unless all are. A kill without a signal would otherwise take most voters
 * by surprise. If only one nominee stays, a terminating one votes beside it: a pair outlives the loss of either voter, so
 * a new member that crashes does not cost the old one its lead.
 */
export function withoutTerminating(
  self: WitnessState,
  staying: readonly Peer[],
  nominees: readonly Nominee[],
): readonly Nominee[] {
  const isTerminating = ({ voter }: Nominee): boolean => self.terminating.includes(voter.address);
  const lasting = nominees.filter((nominee) => !isTerminating(nominee));
  if (lasting.length === 0 || !mayFollowPlatform(self, staying)) return nominees;
  const partner = lasting.length === 1 ? nominees.find(isTerminating) : undefined;
  return partner === undefined ? lasting : [...lasting, partner];
}
