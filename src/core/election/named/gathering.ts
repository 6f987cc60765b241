/**
 * A _gathering_ is the wait that the option `gather` gives the shards of one `spread`. When all members start together,
 * the first would otherwise win every shard before it has heard of the others.
 *
 * The member lists the shards meanwhile, so its peers count it in their placement. An owner of any of the shards ends
 * the wait: this is then no such start, or another member's wait is over.
 *
 * @module
 */

import type { Gather } from "../../input.ts";
import type { ElectionState } from "../state.ts";
import type { Gathering, NamedParticipation } from "./state.ts";

/** Returns the gathering that a new shard shares with the others of its `spread`. */
export function joinGathering({ named: { gatherings }, context: { now } }: ElectionState, gather: Gather): Gathering {
  for (const [id, { deadline }] of gatherings) if (deadline < now) gatherings.delete(id);
  const deadline = now + gather.remaining;
  if (!gatherings.has(gather.id)) gatherings.set(gather.id, { deadline, endsAt: deadline });
  return gatherings.get(gather.id)!;
}

/** Ends the gathering of a shard that has an owner. */
export function endGathering({ named, context: { now } }: ElectionState, { gathering }: NamedParticipation): void {
  if (gathering === undefined || gathering.endsAt <= now) return;
  gathering.endsAt = now;
  named.isDirty = true;
}

/**
 * Returns until when a gathering keeps a member of this `rank` from standing. Lower ranks wait a timeout longer, because
 * members that have just started are often too busy to take their shards within a turn.
 */
export function gathersUntil(self: ElectionState, { gathering }: NamedParticipation, rank: number): number {
  return gathering === undefined ? -Infinity : gathering.endsAt + (rank > 0 ? self.context.config.timeout : 0);
}
