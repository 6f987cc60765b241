/**
 * Applies the voters that a witness records to the peers. Those voters count as listed, whatever discovery says.
 *
 * @module
 */

import { metadataField } from "../message/metadata.ts";
import type { Role, VoterSet } from "../voters/mod.ts";
import { dismiss, enlist } from "./membership.ts";
import { infoOf } from "./peer.ts";
import { isVoter, listed, type Membership } from "./state.ts";

/**
 * Brings the peers in line with the list of members and the voter set, and emits `updated` for each member that has
 * gained or lost its vote. `before` and `role` are the voter set and this member's role before the change.
 */
export function followVoters(self: Membership, before: VoterSet, role: Role): void {
  const { context, context: { voters, effects, config } } = self;
  for (const address of listed(self)) enlist(self, address);
  for (const peer of self.peers.values()) {
    if (isVoter(self, peer)) self.voterPeers.add(peer);
    else self.voterPeers.delete(peer);
    const hasChanged = before.counts(peer.address, peer.boot) !== voters.set.counts(peer.address, peer.boot);
    if (peer.alive && hasChanged) effects.push({ kind: "updated", member: infoOf(context, peer) });
    dismiss(self, peer);
  }
  const voter = voters.role !== "none";
  if (voter === (role !== "none")) return;
  const { id, boot, address: source, weight, eligible, metadata } = config;
  effects.push({ kind: "updated", member: { id, boot, source, weight, eligible, voter, ...metadataField(metadata) } });
}
