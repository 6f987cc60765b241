/**
 * A member that the platform has never listed, such as a debugging copy of a pod, can become a voter through the
 * witness, but should not keep a lead. So it _yields_ each election that a listed member may lead: it leads there only
 * while no other member can. To its peers it looks like a candidate of last resort, which every release understands. In
 * all other elections it is a member like any other.
 *
 * @module
 */

import type { Peer } from "../membership/peer.ts";
import { DEFAULT_ELECTION } from "../message/message.ts";
import { applyLastResort } from "./candidacy.ts";
import { isInTouch } from "./named/reach.ts";
import type { Participation } from "./participation.ts";
import { healthyPeers } from "./standing.ts";
import type { ElectionState } from "./state.ts";

/** Brings `yields` up to date in every election: after a change among the peers, and once in an interval. */
export function reviewYielding(self: ElectionState): void {
  const { membership, named, yielding, context: { now, config } } = self;
  const { isUnlisted } = membership.listing;
  if (!isUnlisted && yielding.reviewAt === undefined) return;
  const changes = membership.changes + membership.rankChanges + named.listChanges + named.list.version;
  if (isUnlisted && changes === yielding.seenChanges && now < (yielding.reviewAt ?? now)) return;
  yielding.seenChanges = changes;
  yielding.reviewAt = isUnlisted ? now + config.interval : undefined;
  const peers = isUnlisted ? listedPeers(self) : [];
  reviewOne(self, self.default, peers);
  for (const participation of named.participations.values()) reviewOne(self, participation, peers);
}

/**
 * Returns the healthy peers that discovery lists and that hear this member. With `preempt`, the application has said
 * that the heavier member should lead, so lighter peers are left out.
 */
export function listedPeers(self: ElectionState): Peer[] {
  const { config, voters: { discovered } } = self.context;
  const least = config.preemptAfter === undefined ? -Infinity : config.weight;
  return healthyPeers(self).filter((peer) =>
    discovered?.has(peer.address) && isInTouch(self, peer) && peer.weight >= least
  );
}

function reviewOne(self: ElectionState, participation: Participation, peers: readonly Peer[]): void {
  const { lists, leads } = self.named;
  const { election } = participation;
  const isDefault = election === DEFAULT_ELECTION;
  const leader = isDefault ? self.leader : leads.get(election);
  if (peers.some(({ boot }) => boot === leader?.boot)) participation.winsWhileYielding = 0;
  const yields = peers.some(({ boot, eligible }) => {
    if (isDefault) return eligible;
    const list = lists.get(boot);
    return list?.entries.get(election)?.stands === true && (eligible || list.isAside);
  });
  if (yields === participation.yields) return;
  participation.yields = yields;
  applyLastResort(self, participation);
}
