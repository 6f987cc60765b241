/**
 * Whether this member is still on the list. A list need not name the member that receives it, so only a member that was
 * once named can tell from its own list that it was removed. Any other learns it from the voters' lists.
 *
 * @module
 */

import { hashOf, renewElectorate } from "./electorate.ts";
import type { Peer } from "./peer.ts";
import type { Membership } from "./state.ts";

/** Applies what a new list says about this member. `voters` is undefined if all members vote. */
export function placeSelf(self: Membership, addresses: readonly string[], voters: readonly string[] | undefined): void {
  const { electorate, ground: { config: { address, quorum } } } = self;
  const isNamed = addresses.includes(address) || voters?.includes(address) === true;
  if (isNamed) electorate.listedBy = "own-list";
  if (electorate.listedBy === "own-list") electorate.isDelisted = !isNamed;
  // With quorum "none", each member needs only its own vote.
  electorate.votes = quorum === "none" || voters === undefined || voters.includes(address);
  // Peers count a delisted voter as long as it lives, so it goes on answering them.
  electorate.isLeaving = electorate.votes && electorate.isDelisted && quorum !== "none";
}

/** Follows the live voters' lists if this member's own has never named it. */
export function reviewListing(self: Membership): void {
  const { electorate, voters: { items }, ground: { config } } = self;
  if (electorate.listedBy === "own-list" || !electorate.isAll) return;
  const own = hashOf(config.address);
  let isListed: boolean | undefined;
  for (let place = 0; place < items.length && isListed !== true; place++) {
    const { alive, leaving, voterList } = items[place]!;
    if (alive && !leaving && voterList?.isMany === false) isListed = voterList.hashes.includes(own);
  }
  if (isListed === true) electorate.listedBy = "voters";
  if (isListed === undefined || electorate.listedBy === undefined || isListed !== electorate.isDelisted) return;
  electorate.isDelisted = electorate.isLeaving = !isListed;
  renewElectorate(self);
}

/** Whether a former voter is not even listed as a member any more. It may finish a lead, but not begin one. */
export function isDelisted({ named }: Membership, { leaving, address }: Peer): boolean {
  return leaving && !named.has(address);
}
