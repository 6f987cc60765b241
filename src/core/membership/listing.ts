/**
 * Whether this member is still on the list. A list need not name the member that receives it, so only a member that was
 * once named can tell from its own list that it was removed. Any other learns it from the voters' lists.
 *
 * A member that was named only as a voter cannot tell a removal from the loss of its vote. It hands over in both cases,
 * and returns if the voters still list it once they have retired it as a voter.
 *
 * @module
 */

import { hashOf } from "../util/hash.ts";
import { type Role, setRole } from "../voters/change.ts";
import { type Membership, votes } from "./state.ts";
import { renewVoterList } from "./voter_lists.ts";

/** Timeouts within which the voters retire a former voter that leads nothing. */
const RETIRING = 3;

/** Applies what a new list says about this member, and returns its role. `voters` is undefined if all members vote. */
export function placeSelf(self: Membership, addresses: readonly string[], voters: readonly string[] | undefined): Role {
  const { listing, context: { now, config: { address, quorum, timeout } } } = self;
  const isVoter = voters?.includes(address) === true;
  if (addresses.includes(address)) listing.listedBy = "own-list";
  if (listing.listedBy === "own-list") listing.isDelisted = !isVoter && !addresses.includes(address);
  else if (isVoter) {
    listing.listedBy = "voters";
    listing.isDelisted = false;
  } else if (voters !== undefined && votes(self) && listing.listedBy === "voters" && quorum !== "none") {
    listing.isDelisted = true;
    listing.inDoubtUntil = now + RETIRING * timeout;
  }
  if (quorum === "none") return "current";
  if (voters !== undefined && !isVoter) return "none";
  // Peers count a delisted voter as long as it lives, so it goes on answering them.
  return listing.isDelisted ? "outgoing" : "current";
}

/** Follows the live voters' lists if this member's own does not tell. */
export function reviewListing(self: Membership): void {
  const { listing, voterPeers: { items }, context: { now, config, voters, voters: { proposal: { isAll } } } } = self;
  if (voters.recorded !== undefined || listing.listedBy === "own-list" || now < listing.inDoubtUntil) return;
  if (!isAll && (votes(self) || listing.listedBy === undefined)) return;
  const own = hashOf(config.address);
  let isListed: boolean | undefined;
  for (let place = 0; place < items.length && isListed !== true; place++) {
    const { alive, address, voterList } = items[place]!;
    if (!alive || voters.set.isOutgoing(address) || voterList === undefined) continue;
    if (!isAll) isListed = voterList.listsReceiver;
    else if (!voterList.isMany) isListed = voterList.hashes.includes(own);
  }
  if (isListed === true) listing.listedBy = "voters";
  if (isListed === undefined || listing.listedBy === undefined || isListed !== listing.isDelisted) return;
  listing.isDelisted = !isListed;
  if (votes(self)) setRole(voters, isListed ? "current" : "outgoing");
  renewVoterList(self);
}
