/**
 * The metadata of peers. Every change starts a new incarnation, so the incarnation is the metadata's version and
 * heartbeats need no field for it. Metadata travels in handshakes and in alive rumors. A member that missed those asks
 * the peer when it next hears from it.
 *
 * @module
 */

import { NO_RUMORS } from "../message/blank.ts";
import type { Ack, AliveRumor, Boot, Ping, Rumor } from "../message/message.ts";
import type { Peer } from "./peer.ts";

/**
 * Returns the sender's metadata from a heartbeat: undefined if it has none, and `null` if the message leaves it out.
 */
export function metadataIn(message: Ping | Ack, from: Boot): AliveRumor["metadata"] {
  const { status, gossip } = message;
  if (!status.hasMetadata) return undefined;
  if (message.kind === "ack" && message.metadata !== undefined) return message.metadata;
  for (const rumor of gossip?.rumors ?? NO_RUMORS) {
    const isOwn = rumor.kind === "alive" && rumor.boot === from && rumor.incarnation === status.incarnation;
    if (isOwn) return rumor.metadata ?? null;
  }
  return null;
}

/** Stores an incarnation's metadata unless a later version is known. Returns whether it changed. */
export function storeMetadata(peer: Peer, incarnation: number, metadata: AliveRumor["metadata"]): boolean {
  if (metadata === undefined) return false;
  peer.metadataIncarnation ??= -1;
  if (metadata === null || incarnation <= peer.metadataIncarnation) return false;
  const changed = peer.metadata !== metadata;
  peer.metadata = metadata;
  peer.metadataIncarnation = incarnation;
  return changed;
}

/** Forgets the metadata of the process that had the peer's address before. */
export function forgetMetadata(peer: Peer): void {
  peer.metadata = undefined;
  peer.metadataIncarnation = undefined;
}

/** Whether this member lacks the metadata of the peer's latest incarnation. */
export function lacksMetadata({ metadataIncarnation, incarnation }: Peer): boolean {
  return metadataIncarnation !== undefined && metadataIncarnation < incarnation;
}

/** The rumor with its metadata left out. */
export function abridged(rumor: Rumor): Rumor {
  return rumor.kind === "alive" && typeof rumor.metadata === "string" ? { ...rumor, metadata: null } : rumor;
}
