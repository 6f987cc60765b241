/**
 * Applies rumors in SWIM's order of precedence. The later incarnation wins. Within an incarnation, the worse state
 * wins.
 *
 * @module
 */

import { drop } from "../drop.ts";
import { clockBound } from "../context.ts";
import { type AliveRumor, type DeadRumor, type Rumor, type SuspectRumor, UNKNOWN_BOOT } from "../message/message.ts";
import { LIMITS } from "../../base/limits.ts";
import { aliveRumor, deadRumor, queueBroadcast, refute, retell, tellOfSelf } from "./gossip.ts";
import { isTaken, lookUp, markAlive, meet, update } from "./membership.ts";
import { storeMetadata } from "./metadata.ts";
import type { Peer } from "./peer.ts";
import type { Membership } from "./state.ts";
import { changeLocalHealth, clearSuspicion, condemn, suspect } from "./suspicion.ts";

/** Applies a rumor and gossips it if it is new. */
export function believe(self: Membership, rumor: Rumor): void {
  const peer = self.peers.get(rumor.address);
  if (rumor.boot === UNKNOWN_BOOT) return drop(self.context, "misdirected");
  if (isBeyond(self, peer, rumor)) return drop(self.context, "absurd-term");
  if (rumor.address === self.context.config.address || rumor.boot === self.context.config.boot) {
    return hearOfSelf(self, rumor);
  }
  switch (rumor.kind) {
    case "alive":
      return hearAlive(self, peer, rumor);
    case "suspect":
    case "dead":
      if (peer?.boot !== rumor.boot) return;
      if (peer.alive) return hearIll(self, peer, rumor);
      // The sender suspects a peer that is already removed here. Nobody will confirm that suspicion, so repeat the news
      // of the death.
      if (rumor.kind === "suspect" && rumor.incarnation <= peer.incarnation && !self.broadcasts.has(peer.address)) {
        queueBroadcast(self, deadRumor(peer));
      }
  }
}

/** Applies a rumor from an anti-entropy page. The page may be stale, so a reported death only triggers a ping. */
export function mergeRemote(self: Membership, rumor: Rumor): void {
  const peer = self.peers.get(rumor.address);
  if (rumor.kind !== "dead" || rumor.left || peer === undefined) return believe(self, rumor);
  if (!peer.alive || peer.boot !== rumor.boot || rumor.incarnation < peer.incarnation) return;
  peer.disputed = rumor.incarnation;
  self.lookups.add(peer);
}

/** Records a peer's later incarnation, received directly or by gossip. It overrides all earlier rumors. */
export function renew(self: Membership, peer: Peer, incarnation: number): void {
  if (incarnation <= peer.incarnation) return;
  peer.incarnation = incarnation;
  if (peer.disputed !== undefined && peer.disputed < incarnation) peer.disputed = undefined;
  clearSuspicion(self, peer);
  queueBroadcast(self, aliveRumor(peer));
}

function hearAlive(self: Membership, peer: Peer | undefined, rumor: AliveRumor): void {
  if (rumor.id === self.context.config.id) return drop(self.context, "duplicate-id");
  if (self.byBoot.has(rumor.boot) && self.byBoot.get(rumor.boot) !== peer) return drop(self.context, "impostor");
  if (peer?.alive === true && peer.boot === rumor.boot) return hearOfLiving(self, peer, rumor);
  const isOver = rumor.boot === peer?.departed || rumor.boot === peer?.foreign;
  if (peer !== undefined && (rumor.incarnation <= peer.incarnation || isOver)) return;
  // A rumor does not replace a process that answers. The ack to a direct ping shows which process is there.
  if (peer?.alive === true && peer.proved) return lookUp(self, peer);
  // A live peer at another address has this id. If that member has moved, the rumor is accepted when it comes again
  // after the old address has become suspected.
  if (isTaken(self, rumor, peer)) return;
  const newcomer = peer ?? meet(self, rumor.address);
  if (newcomer === undefined) return;
  markAlive(self, newcomer, rumor.boot, rumor);
  queueBroadcast(self, rumor);
}

function hearOfLiving(self: Membership, peer: Peer, rumor: AliveRumor): void {
  if (rumor.id !== peer.id) return;
  const hasNewMetadata = storeMetadata(peer, rumor.incarnation, rumor.metadata);
  update(self, peer, rumor.incarnation > peer.incarnation ? rumor : peer, hasNewMetadata);
  renew(self, peer, rumor.incarnation);
  if (hasNewMetadata) broadcastMetadata(self, peer);
}

/**
 * Gossips a peer's metadata, which may have arrived later than its incarnation. A suspect's metadata is not gossiped:
 * the queue holds one rumor per peer, and the suspicion must stay in it.
 */
export function broadcastMetadata(self: Membership, peer: Peer): void {
  if (peer.suspicion === undefined) queueBroadcast(self, aliveRumor(peer));
}

function hearIll(self: Membership, peer: Peer, rumor: SuspectRumor | DeadRumor): void {
  if (rumor.incarnation < peer.incarnation) return retell(self, peer);
  if (rumor.kind === "suspect") return suspect(self, peer, rumor.incarnation, rumor.by);
  condemn(self, peer, rumor);
}

/**
 * Whether a rumor's incarnation is implausibly high. Incarnations count up from the wall clock at a member's start. A
 * rumor far above the local clock could never be refuted, so such an incarnation is accepted only from the member
 * itself.
 */
function isBeyond({ context, incarnation }: Membership, peer: Peer | undefined, rumor: Rumor): boolean {
  if (rumor.incarnation >= LIMITS.maxTerm) return true;
  const known = rumor.boot === context.config.boot ? incarnation : rumor.boot === peer?.boot ? peer.incarnation : 0;
  return rumor.incarnation > Math.max(clockBound(context), known + LIMITS.refutations);
}

/** Refutes false rumors about this member or its address. */
function hearOfSelf(self: Membership, rumor: Rumor): void {
  const isOwn = rumor.boot === self.context.config.boot && rumor.address === self.context.config.address;
  if (rumor.incarnation < self.incarnation) {
    if (isOwn && rumor.kind !== "alive" && !self.broadcasts.has(rumor.address)) tellOfSelf(self);
    return;
  }
  if (isOwn && rumor.kind === "alive" && rumor.incarnation === self.incarnation) return;
  if (isOwn && rumor.kind === "suspect") changeLocalHealth(self, 1);
  if (isOwn && rumor.kind === "dead") self.context.effects.push({ kind: "refuted", left: rumor.left });
  refute(self, rumor.incarnation);
}
