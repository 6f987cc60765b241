/**
 * Applies the host's proof that other processes on this machine are gone: they have ended, and nothing uses their
 * leases. Such a peer is removed at once, as if it had announced its leave.
 *
 * @module
 */

import { forgetProcess, noteFreedVotes } from "../election/reception.ts";
import { depart } from "../membership/membership.ts";
import { declareDead } from "../membership/suspicion.ts";
import type { Boot } from "../message/message.ts";
import type { WitnessState } from "./state.ts";

/** Removes the peers that are gone. */
export function removeGone({ membership, election }: WitnessState, gone: readonly Boot[]): void {
  for (const boot of gone) {
    noteFreedVotes(election);
    const peer = membership.byBoot.get(boot);
    if (peer === undefined) continue;
    depart(membership, peer);
    declareDead(membership, peer);
    forgetProcess(election, peer, boot);
  }
}
