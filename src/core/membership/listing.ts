/**
 * Whether this member is still on the list. A list need not name the member that receives it, so only a member that was
 * once named can tell from its own list that it was removed. Any other learns it from the voters' lists.
 *
 * A member that was named only as a voter cannot tell a removal from the loss of its vote. It hands over in both cases,
 * and returns if the voters still list it once they have retired it as a voter.
 *
 * @module
 */

import { hashOf, renewElectorate } from "./electorate.ts";
import type { Peer } from "./peer.ts";
import type { Membership } from "./state.ts";

/** Timeouts within which the voters retire a former voter that leads nothing. */
const RETIRING = 3;

/** Applies what a new list says about this member. `voters` is undefined if all members vote. */
export function placeSelf(self: Membership, addresses: readonly string[], voters: readonly string[] | undefined): void {
  const { electorate, context: { now, config: { address, quorum, timeout } } } = self;
  const isVoter = voters?.includes(address) === true;
  if (addresses.includes(address)) electorate.listedBy = "own-list";
  if (electorate.listedBy === "own-list") electorate.isDelisted = !isVoter && !addresses.includes(address);
  else if (isVoter) {
    electorate.listedBy = "voters";
    electorate.isDelisted = false;
  } else if (voters !== undefined && electorate.votes && electorate.listedBy === "voters" && quorum !== "none") {
    electorate.isDelisted = true;
    electorate.inDoubtUntil = now + RETIRING * timeout;
  }
  // With quorum "none", each member needs only its own vote.
  electorate.votes = quorum === "none" || voters === undefined || voters.includes(address);
  // Peers count a delisted voter as long as it lives, so it goes on answering them.
  electorate.isLeaving = electorate.votes && electorate.isDelisted && quorum !== "none";
}

/** Follows the live voters' lists if this member's own does not tell. */
export function reviewListing(self: Membership): void {
  const { electorate, electorate: { isAll, listedBy }, voters: { items }, context: { now, config } } = self;
  if (listedBy === "own-list" || now < electorate.inDoubtUntil) return;
  if (!isAll && (electorate.votes || listedBy === undefined)) return;
  const own = hashOf(config.address);
  let isListed: boolean | undefined;
  for (let place = 0; place < items.length && isListed !== true; place++) {
    const { alive, leaving, voterList } = items[place]!;
    if (!alive || leaving || voterList === undefined) continue;
    if (!isAll) isListed = voterList.listsReceiver;
    else if (!voterList.isMany) isListed = voterList.hashes.includes(own);
  }
  if (isListed === true) electorate.listedBy = "voters";
  if (isListed === undefined || electorate.listedBy === undefined || isListed !== electorate.isDelisted) return;
  electorate.isDelisted = !isListed;
  electorate.isLeaving = electorate.votes && !isListed;
  renewElectorate(self);
}

/** Whether a former voter is not even listed as a member any more. It may finish a lead, but not begin one. */
export function isDelisted({ named }: Membership, { leaving, address }: Peer): boolean {
  return leaving && !named.has(address);
}
