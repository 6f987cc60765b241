/**
 * A _gathering_ is the wait that the option `gather` gives the shards of one `spread`. When all members start together,
 * the first would otherwise win every shard before it has heard of the others.
 *
 * The member lists the shards meanwhile, so its peers count it in their placement. An owner of any of the shards ends
 * the wait, even one that is still stopping. It shows that the members did not start together, or that the owner lacks
 * the option or has finished its own wait.
 *
 * @module
 */

import type { Gather } from "../../input.ts";
import type { ElectionState } from "../state.ts";
import type { Gathering, NamedParticipation } from "./state.ts";

/**
 * Timeouts for which a gathering goes on once this member is able to stand, unless the option's time is shorter. That
 * time may run out while the witness is away or waits for crashed voters, and members meet only after that.
 */
const INTRODUCTION_TIMEOUTS = 3;

/** Returns the gathering that a new shard shares with the others of its `spread`. */
export function joinGathering(self: ElectionState, { id, remaining }: Gather): Gathering {
  const { named: { gatherings }, context: { now, config } } = self;
  for (const [other, { deadline }] of gatherings) if (deadline < now) gatherings.delete(other);
  const introduction = Math.min(remaining, INTRODUCTION_TIMEOUTS * config.timeout);
  if (!gatherings.has(id)) gatherings.set(id, { deadline: now + remaining, introduction, endsAt: undefined });
  return gatherings.get(id)!;
}

/** Ends the gathering of a shard that has an owner. */
export function endGathering({ context: { now } }: ElectionState, { gathering }: NamedParticipation): void {
  if (gathering !== undefined) gathering.endsAt = Math.min(gathering.endsAt ?? now, now);
}

/**
 * Returns until when a gathering keeps a member of this `rank` from standing. Lower ranks wait a timeout longer,
 * because members that have just started are often too busy to take their shards within a turn.
 */
export function gathersUntil(self: ElectionState, { gathering }: NamedParticipation, rank: number): number {
  if (gathering === undefined) return -Infinity;
  const { named: { readySince }, context: { now, config } } = self;
  const { deadline, introduction } = gathering;
  // The end is set only once, or a quorum that comes and goes would put it off for ever.
  if (now >= deadline) gathering.endsAt ??= Math.max(deadline, (readySince ?? now) + introduction);
  return (gathering.endsAt ?? deadline) + (rank > 0 ? config.timeout : 0);
}
