/**
 * Releases terms to the voters that may have granted them, and retries until they acknowledge.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import { hasEnded, releaseWith } from "../lease/mod.ts";
import { isSlow } from "../membership/congestion.ts";
import type { Peer } from "../membership/peer.ts";
import { send } from "../membership/sending.ts";
import { audience, isVoter, nextNonce } from "../membership/state.ts";
import { type Boot, DEFAULT_ELECTION, type ElectionName, type ReleasedTerm } from "../message/message.ts";
import { RELEASE_BYTES, textBytes } from "../message/size.ts";
import type { ElectionState, PendingRelease } from "./state.ts";

/** The number of released terms to resend to a peer without evidence of loss. */
const BLIND_REPEATS = 16;

/** Releases a term to its successor and to the voters it was `claimed` from. Named ones wait for the end of the step. */
export function releaseTerm(self: ElectionState, released: ReleasedTerm, claimed: readonly Peer[]): void {
  const { membership, named, closing, context: { voters } } = self;
  const next = released.successor === undefined ? undefined : membership.byBoot.get(released.successor);
  const successor = next === undefined ? [] : [next];
  if (released.election !== DEFAULT_ELECTION) {
    return void named.releases.push({ released, told: new Set([...claimed, ...successor]) });
  }
  // The successor comes first, because it has the most to do. The release also tells followers of the vacancy.
  // A fleet that shrinks may close the successor and all voters at once, so the members that stay must hear it too.
  const mayShrink = closing && voters.kind.votesByProcess && next !== undefined;
  const followers = mayShrink ? membership.byBoot.values() : audience(membership);
  for (const peer of new Set([...successor, ...followers, ...claimed])) sendReleases(self, peer, [released]);
}

/** Releases a vote for a term that this member has given up. There is none in an election that it never entered. */
export function releaseGrant(self: ElectionState, peer: Peer, election: ElectionName, term: number): void {
  const released = { election, term, successor: undefined, unanswered: false };
  if (election === DEFAULT_ELECTION) sendReleases(self, peer, [released]);
  else if (self.named.list.entries.has(election)) releaseTerm(self, released, [peer]);
}

/** Sends the releases of this step's named terms. */
export function sendQueuedReleases(self: ElectionState): void {
  if (self.named.releases.length === 0) return;
  const queued = self.named.releases.splice(0);
  for (const peer of new Set(queued.flatMap(({ told }) => [...told]))) {
    sendReleases(self, peer, queued.filter(({ told }) => told.has(peer)).map(({ released }) => released));
  }
}

/** Tells a peer in as few messages as possible that these terms have ended: now, or when a voter returns. */
export function sendReleases(self: ElectionState, peer: Peer, terms: readonly ReleasedTerm[]): void {
  let [page, room]: [ReleasedTerm[], number] = [[], self.context.config.rumorBytes];
  const told = toldTerms(self, peer);
  for (const released of terms) {
    const { election, term } = released;
    // A voter may name a term that this member has yet to use.
    if (!hasEnded(self.lease, election, term) || term <= (told.get(election) ?? -Infinity)) continue;
    const bytes = RELEASE_BYTES + textBytes(election);
    if (page.length > 0 && (room < bytes || page.length >= LIMITS.electionsPerMessage)) {
      tell(self, peer, page);
      [page, room] = [[], self.context.config.rumorBytes];
    }
    page.push(released);
    room -= bytes;
  }
  if (page.length > 0 && (peer.alive || isVoter(self.membership, peer))) tell(self, peer, page);
}

/** Returns the newest term of each election whose release the peer has yet to acknowledge. */
function toldTerms({ releases }: ElectionState, { boot }: Peer): Map<ElectionName, number> {
  const told = new Map<ElectionName, number>();
  for (const { message } of releases.filter((pending) => pending.boot === boot)) {
    for (const { election, term } of message.terms) told.set(election, Math.max(term, told.get(election) ?? term));
  }
  return told;
}

function tell(self: ElectionState, peer: Peer, terms: readonly ReleasedTerm[]): void {
  const { membership, lease, context: { now, config } } = self;
  const message = releaseWith(lease, nextNonce(membership, peer), terms);
  const newest = new Map(terms.map(({ election, term }) => [election, term]));
  // Drop the releases that this one supersedes, so they do not pile up for a voter that never acknowledges.
  self.releases = self.releases.filter((pending) =>
    pending.peer !== peer || pending.boot !== peer.boot ||
    pending.message.terms.some(({ election, term }) => term > (newest.get(election) ?? -Infinity))
  );
  self.releases.push({ peer, boot: peer.boot, sentAt: now, until: now + config.timeout, message });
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
  const index = self.releases.findIndex(({ boot, message }) => boot === from && message.nonce === nonce);
  if (index < 0) return;
  self.releases.splice(index, 1);
  for (const older of self.releases.slice(0, index)) if (older.boot === from) older.isOvertaken = true;
}

function isOwed({ membership, context: { now } }: ElectionState, { peer, boot, until }: PendingRelease): boolean {
  // A new process at that address has promised nothing.
  if (peer.boot !== boot || membership.peers.get(peer.address) !== peer) return false;
  return isVoter(membership, peer) || now < until;
}
