/**
 * Recognizes a member that is an observer against its will. Without a secret, a leader chooses only voters that
 * discovery lists (see `choice.ts`), and only listed members get votes.
 *
 * @module
 */

import { mayLead } from "../election/eligibility.ts";
import { isSilent, type WitnessState } from "./state.ts";

/**
 * Whether this member wants to lead, but seems unable to because discovery has never listed it. A member that has just
 * started looks the same until the lists catch up.
 */
export function seemsLeftOut(self: WitnessState): boolean {
  const { election, membership: { listing, voterList }, context: { config, voters } } = self;
  if (config.sealed || !mayLead(election) || listing.listedBy !== undefined || voters.role !== "none") return false;
  if (voterList.isStale || isSilent(self) || election.leader === undefined) return false;
  // A list need not name the member that receives it, and an empty Service does not report its pods as unlisted. So a
  // leader that is short of voters and passes this member over counts as evidence too.
  return listing.isUnlisted || election.witnessNews.lacksVoters;
}
