/**
 * The metadata of peers. Every change starts a new incarnation, so the incarnation is its version and heartbeats need no
 * field for it. It travels in handshakes and in alive rumors; a member that missed those asks the owner when it next hears it.
 *
 * @module
 */

import { NO_RUMORS } from "../message/blank.ts";
import type { Ack, AliveRumor, Boot, Ping, Rumor } from "../message/message.ts";
import type { Peer } from "./peer.ts";

/** What a heartbeat says of its sender's metadata, in the terms of {@linkcode AliveRumor.metadata}. */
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

/** Stores the metadata of an incarnation, unless that of a later one is known. Returns whether it changed. */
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

/** Whether the peer has metadata, and this member does not know that of its latest incarnation. */
export function lacksMetadata({ metadataIncarnation, incarnation }: Peer): boolean {
  return metadataIncarnation !== undefined && metadataIncarnation < incarnation;
}

/** The rumor with its metadata left out. */
export function abridged(rumor: Rumor): Rumor {
  return rumor.kind === "alive" && typeof rumor.metadata === "string" ? { ...rumor, metadata: null } : rumor;
}
