/**
 * What the host proves about other members. One that is gone has left as surely as if it had said so.
 *
 * @module
 */

import { forgetProcess, noteFreedVotes } from "../election/reception.ts";
import type { Ends } from "../input.ts";
import { freeGone } from "../lease/mod.ts";
import { depart } from "../membership/membership.ts";
import { declareDead } from "../membership/suspicion.ts";
import type { WitnessState } from "./state.ts";

/** Passes the host's word to the kernel, and removes the peers that are gone. */
export function hearEnds({ membership, election }: WitnessState, ends: Ends): void {
  for (const boot of freeGone(election.lease, ends)) {
    noteFreedVotes(election);
    const peer = membership.byBoot.get(boot);
    if (peer === undefined) continue;
    depart(membership, peer);
    declareDead(membership, peer);
    forgetProcess(election, peer, boot);
  }
}
