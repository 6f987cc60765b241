/**
 * The end of a step, which writes this member's current status into the outgoing heartbeats.
 *
 * @module
 */

import { type SaidByElection, sayLeader, sayStatus } from "./election/announce/status.ts";
import type { Mutable } from "./message/blank.ts";
import type { Gossip, Status } from "./message/message.ts";
import type { MemberState } from "./state.ts";
import { sayRecordStatus } from "./witness/exchange.ts";

/** Completes the heartbeats that the step sends. */
export function speak(self: MemberState): void {
  const { election, context: { pool: { heartbeats } } } = self;
  if (self.witness !== undefined) sayRecordStatus(self.witness);
  if (heartbeats.length === 0) return;
  completeStatus(self);
  const leaderHint = sayLeader(election);
  for (let index = 0; index < heartbeats.length; index++) {
    const message = heartbeats[index]!;
    const gossip: Mutable<Gossip> | undefined = message.gossip;
    if (gossip === undefined) continue;
    if (leaderHint === undefined && gossip.rumors.length === 0) message.gossip = undefined;
    else gossip.leaderHint = leaderHint;
  }
}

/** Fills in this member's status with a new beat. */
function completeStatus(self: MemberState): void {
  const { config, pool: { status } } = self.context;
  void ({
    beat: status.beat = ++self.beat,
    incarnation: status.incarnation = self.membership.incarnation,
    id: status.id = config.id,
    address: status.address = config.address,
    weight: status.weight = config.weight,
    hasMetadata: status.hasMetadata = config.metadata !== undefined,
  } satisfies Omit<Status, SaidByElection>);
  sayStatus(self.election, status);
}
