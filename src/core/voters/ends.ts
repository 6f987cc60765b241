/**
 * Who will never vote again. A process has ended if it said so, if a new one holds its address, or if its host proves
 * it. The host names a process by its place: what it holds while it runs, such as its address in a network namespace.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type { Ends } from "../input.ts";
import type { Boot } from "../message/message.ts";
import { lists } from "../message/record.ts";
import type { Fact } from "../util/access.ts";
import { evictOldest } from "../util/small_set.ts";
import { notePromise } from "./listed.ts";
import type { Process, Recorded, Voters } from "./state.ts";

/** Takes a peer's word that it leaves, and whether none of its votes is in force. */
export function noteLeave({ listed, recorded }: Voters, from: Fact<Process>, isIdle: boolean): void {
  if (listed === undefined) noteEnded(recorded, from.boot);
  else if (!isIdle) notePromise(listed, from);
  else if (listed.promises.get(from.address)?.boot === from.boot) listed.promises.delete(from.address);
}

/** Ends this member's boot as a voter. */
export function endOwnBoot({ recorded }: Voters): void {
  if (recorded !== undefined) noteEnded(recorded, recorded.owner.config.boot);
}

/** Takes the host's proofs. Returns the processes that are gone: they have ended, and nothing uses their leases. */
export function takeEnds(self: Recorded, { ended, gone, isAlone }: Fact<Ends>): Boot[] {
  const { endedPlaces, places } = self;
  if (isAlone) self.predecessors = new Set(gone);
  for (const place of [...ended, ...gone]) endedPlaces.add(place);
  for (const [boot, place] of places) if (endedPlaces.has(place)) noteEnded(self, boot);
  reviewEnds(self);
  evictOldest(endedPlaces, LIMITS.endedProcesses);
  return [...places].filter(([, place]) => gone.includes(place)).map(([boot]) => boot);
}

/** Ends the recorded voters whose end the record, the host or this member's own address proves. */
export function reviewEnds(self: Recorded): void {
  const { record, endedPlaces } = self;
  for (const boot of record?.ended ?? []) noteEnded(self, boot);
  for (const voter of record?.sets.flatMap(({ voters }) => voters) ?? []) {
    if (isDisplaced(self, voter) || endedPlaces.has(voter.place)) noteEnded(self, voter.boot);
  }
}

/** Whether this process holds the voter's place, which proves that the voter has ended. */
export function isDisplaced(self: Recorded, { boot, place }: { readonly boot: Boot; readonly place: string }): boolean {
  return place !== "" && place === self.place && boot !== self.owner.config.boot;
}

/** Remembers the place that a process gives as its own. */
export function notePlace({ places }: Recorded, boot: Boot, place: string): void {
  if (place === "" || places.has(boot)) return;
  places.set(boot, place);
  evictOldest(places, LIMITS.supports);
}

/** Returns the place that a process gave as its own, or "" if it is unknown. No end can be proved for the place "". */
export function knownPlace({ places, record, place, owner }: Recorded, boot: Boot): string {
  if (boot === owner.config.boot) return place;
  return places.get(boot) ?? record?.sets.flatMap(({ voters }) => voters).find((each) => each.boot === boot)?.place ??
    "";
}

function noteEnded({ ended, record }: Recorded, boot: Boot): void {
  ended.add(boot);
  evictOldest(ended, LIMITS.endedProcesses, (each) => lists(record?.sets ?? [], each));
}
