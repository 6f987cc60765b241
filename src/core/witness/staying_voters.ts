/**
 * Tells an exiting member whether a majority of the voters stays. Those voters then replace it in the witness's record,
 * so it need not wait for a write of its own.
 *
 * The last heartbeats cannot tell: if all members exit together, each has last heard that the others stay. So only an
 * ack counts, to a ping that was sent after this member began to leave. The last voters to leave then find no staying
 * majority, and write their ends to the record. They are a majority themselves, so those ends let the next members drop
 * the set without a long wait.
 *
 * @module
 */

import { ping } from "../membership/sending.ts";
import type { Heard } from "../membership/state.ts";
import type { RecordedVoter } from "../message/record.ts";
import { quorumOf } from "../voters/mod.ts";
import { isGoing, reaches } from "./choice.ts";
import { mayHaveStatus } from "./exchange.ts";
import { statusOf, type WitnessState } from "./state.ts";

/** Asks each voter for an ack. A peer skips the ack of a ping that crosses its own, but always acks a quick repeat. */
export function pingVoters({ membership }: WitnessState): void {
  for (const peer of membership.voterPeers.items) {
    if (!peer.alive) continue;
    ping(membership, peer);
    ping(membership, peer);
  }
}

/** Takes a peer's ack of the ping that this member sent at `sentAt`. */
export function noteAck(self: WitnessState, { peer, message }: Heard, sentAt: number): void {
  const known = statusOf(self, peer);
  if (known === undefined || !mayHaveStatus(message) || message.witness!.isLeaving) return;
  known.stayedAt = Math.max(known.stayedAt, sentAt);
}

/**
 * Whether a majority of each recorded set is within reach and not leaving. With `since`, a voter counts only if it
 * has said so in the ack of a ping from that time or later.
 */
export function hasStayingMajority(self: WitnessState, since = -Infinity): boolean {
  const stays = (voter: RecordedVoter): boolean => {
    const peer = self.membership.byBoot.get(voter.boot);
    const known = peer && statusOf(self, peer);
    return known !== undefined && known.stayedAt >= since && reaches(self, voter) && !isGoing(self, voter);
  };
  const sets = self.recorded.record?.sets;
  return sets?.every(({ voters }) => voters.filter(stays).length >= quorumOf("majority", voters.length)) === true;
}
