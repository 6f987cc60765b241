/**
 * What the host proves about other members. One that is gone has left as surely as if it had said so.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { takeLeave } from "../election/reception.ts";
import type { Ends } from "../input.ts";
import { depart } from "../membership/membership.ts";
import { declareDead } from "../membership/suspicion.ts";
import { noteAlone, noteEnded } from "../voters/recorded.ts";
import { statusOf, type WitnessState } from "./state.ts";

/** Takes the host's word. */
export function takeEnds(self: WitnessState, { ended, gone, isAlone }: Ends): void {
  const { membership, election, recorded, endedPlaces } = self;
  if (isAlone) noteAlone(recorded, gone);
  for (const place of [...ended, ...gone]) endedPlaces.add(place);
  for (const peer of [...membership.byBoot.values()]) {
    const place = statusOf(self, peer)?.place ?? "";
    if (endedPlaces.has(place)) noteEnded(recorded, peer.boot);
    // The votes for a member whose lease may still be in use have to expire.
    if (!gone.includes(place)) continue;
    depart(membership, peer, false);
    declareDead(membership, peer);
    takeLeave(election, peer, peer.boot);
  }
  endProvedVoters(self);
  for (const oldest of endedPlaces) if (endedPlaces.size > LIMITS.endedProcesses) endedPlaces.delete(oldest);
}

/** Ends the recorded voters whose end the host has proved. */
export function endProvedVoters({ recorded, endedPlaces }: WitnessState): void {
  for (const { voters } of recorded.record?.sets ?? []) {
    for (const { boot, place } of voters) if (endedPlaces.has(place)) noteEnded(recorded, boot);
  }
}
