/**
 * Releases terms to the voters that may have granted them, and retries until they acknowledge.
 *
 * @module
 */

import { isSlow } from "../membership/congestion.ts";
import type { Peer } from "../membership/peer.ts";
import { send } from "../membership/sending.ts";
import { nextNonce } from "../membership/state.ts";
import { RELEASE_BYTES, textBytes } from "../message/size.ts";
import { type Boot, DEFAULT_ELECTION, type Release, type ReleasedTerm } from "../message/message.ts";
import { LIMITS } from "../../base/limits.ts";
import type { ElectionState, PendingRelease } from "./state.ts";

/** The number of released terms to resend to a peer without evidence of loss. */
const BLIND_REPEATS = 16;

/** Notifies a peer that this member's terms in named elections have ended, in as few messages as possible. */
export function sendReleases(self: ElectionState, peer: Peer, terms: readonly ReleasedTerm[]): void {
  let [page, room]: [ReleasedTerm[], number] = [[], self.context.config.rumorBytes];
  for (const released of terms) {
    if (isTold(self, peer, released)) continue;
    const bytes = RELEASE_BYTES + textBytes(released.election);
    if (page.length > 0 && (room < bytes || page.length >= LIMITS.electionsPerMessage)) {
      tell(self, peer, page);
      [page, room] = [[], self.context.config.rumorBytes];
    }
    page.push(released);
    room -= bytes;
  }
  if (page.length > 0 && (peer.alive || peer.voter)) tell(self, peer, page);
}

function isTold({ releases }: ElectionState, { boot }: Peer, { election, term }: ReleasedTerm): boolean {
  return releases.some((pending) =>
    pending.boot === boot && pending.message.terms.some((known) => known.election === election && known.term >= term)
  );
}

function tell(self: ElectionState, peer: Peer, terms: readonly ReleasedTerm[]): void {
  const { membership, asking, context: { now, config } } = self;
  asking.sequence += 1;
  const message: Release = { kind: "release", nonce: nextNonce(membership, peer), sequence: asking.sequence, terms };
  const newest = new Map(terms.map(({ election, term }) => [election, term]));
  // Drop the releases that this one supersedes, so they do not pile up for a voter that never acknowledges.
  self.releases = self.releases.filter((pending) =>
    pending.peer !== peer || pending.boot !== peer.boot ||
    pending.message.terms.some(({ election, term }) => term > (newest.get(election) ?? -Infinity))
  );
  self.releases.push({ peer, boot: peer.boot, sentAt: now, until: now + config.timeout, message });
  if (peer.alive) send(membership, peer, message);
}

/** Notifies a peer that this member's term has ended: now if the peer is alive, otherwise when it returns. */
export function sendRelease(self: ElectionState, peer: Peer, released: ReleasedTerm): void {
  const { membership, asking, context: { now, config } } = self;
  const { election } = released;
  if ((!peer.alive && !peer.voter) || isTold(self, peer, released)) return;
  asking.sequence += 1;
  const message: Release = {
    kind: "release",
    nonce: nextNonce(membership, peer),
    sequence: asking.sequence,
    terms: [released],
  };
  const until = now + config.timeout;
  // Releasing a term also releases older terms of the same election.
  self.releases = self.releases.filter((pending) =>
    pending.peer !== peer || pending.boot !== peer.boot ||
    pending.message.terms.some((known) => known.election !== election)
  );
  self.releases.push({ peer, boot: peer.boot, sentAt: now, until, message });
  if (peer.alive) send(membership, peer, message);
}

/**
 * Repeats unacknowledged releases: the newest few, and those that were overtaken. The others may still wait in the
 * queue of a busy peer, which would never catch up if all were resent.
 */
export function repeatReleases(self: ElectionState): void {
  if (self.releases.length === 0) return;
  self.releases = self.releases.filter((pending) => isOwed(self, pending));
  const { now, config } = self.context;
  const repeated = new Map<Peer, number>();
  for (const pending of self.releases.toReversed()) {
    const { peer, message, isOvertaken } = pending;
    const count = repeated.get(peer) ?? 0;
    const isDue = isOvertaken === true || count < BLIND_REPEATS || message.terms[0]?.election === DEFAULT_ELECTION;
    if (!peer.alive || !isDue) continue;
    // A whole timeout without an ack points to a long queue rather than to loss.
    const isBusy = now > pending.until || isSlow(self.membership, peer);
    if (isBusy && now - pending.sentAt < config.timeout) continue;
    pending.sentAt = now;
    pending.isOvertaken = false;
    repeated.set(peer, count + message.terms.length);
    send(self.membership, peer, message);
  }
}

/** Marks the release with this nonce, if any, as acknowledged. */
export function acknowledgeRelease(self: ElectionState, from: Boot, nonce: number): void {
  if (self.releases.length === 0) return;
  const place = self.releases.findIndex(({ boot, message }) => boot === from && message.nonce === nonce);
  if (place < 0) return;
  self.releases.splice(place, 1);
  for (const older of self.releases.slice(0, place)) if (older.boot === from) older.isOvertaken = true;
}

function isOwed({ membership, context: { now } }: ElectionState, { peer, boot, until }: PendingRelease): boolean {
  // A new process at that address has promised nothing.
  if (peer.boot !== boot || membership.peers.get(peer.address) !== peer) return false;
  return peer.voter || now < until;
}
