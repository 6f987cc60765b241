/**
 * Sends pings, acks and other messages to one peer. The status and leader hint can change during a step, so they are
 * filled in at its end.
 *
 * Each message presents the cookie that its receiver has issued to this member. A cookie is sent to a process's
 * address, so presenting it proves that the process receives there. A boot is the random id of one process.
 *
 * @module
 */

import type { Mutable } from "../message/blank.ts";
import {
  type Ack,
  type Boot,
  type Cookie,
  type Gossip,
  type Message,
  NO_COOKIE,
  type Ping,
} from "../message/message.ts";
import type { Sent } from "../message/pool.ts";
import { VOTERS_BYTES } from "../message/size.ts";
import { voterListDue, voterListFor } from "./voter_lists.ts";
import { rumorsFor } from "./gossip.ts";
import { ofLate } from "./pace.ts";
import type { Peer } from "./peer.ts";
import { type Membership, noncesFor } from "./state.ts";

/** The nonce of an unsolicited ack that only presents a cookie. */
const UNASKED_NONCE = 0;

/**
 * Returns the cookie to present to the process `to`, by default the current or most recent one at the peer's address.
 */
export function cookieTo({ given, givenBy, boot, departed }: Peer, to: Boot = boot): Cookie {
  return to === givenBy && to !== departed ? given : NO_COOKIE;
}

/** Sends `message` to the process last known at the peer's address. */
export function send({ context }: Membership, peer: Peer, message: Message): void {
  context.effects.push({ kind: "send", address: peer.address, cookie: cookieTo(peer), message });
}

/** Pings a peer. A candidate may add its request to the ping that is returned, and a voter its answer. */
export function ping(self: Membership, peer: Peer): Mutable<Ping> {
  const { context: { now, effects, pool } } = self;
  const nonce = peer.pings.add(self.context, noncesFor(self, peer));
  peer.lastPing = now;
  if (peer.suspicion !== undefined) peer.suspicion.probedAt ??= now;
  const sent = pool.ping();
  sent.address = peer.address;
  sent.cookie = cookieTo(peer);
  const { message } = sent;
  void ({
    nonce: message.nonce = nonce,
    hears: message.hears = now - peer.lastHeard <= ofLate(self),
    request: message.request = undefined,
    answer: message.answer = undefined,
    gossip: message.gossip = undefined,
    voters: message.voters = undefined,
  } satisfies Omit<Ping, "kind" | "status">);
  tell(self, peer, message);
  effects.push(sent);
  return message;
}

/** Requests a cookie from the peer with this boot, if it is alive and has not issued one. */
export function introduce(self: Membership, boot: Boot): void {
  const peer = self.byBoot.get(boot);
  if (peer !== undefined && cookieTo(peer) === NO_COOKIE) ping(self, peer);
}

/** Acknowledges `nonce` to the boot that sent it. A voter may add its answer to the returned ack. */
export function ack(self: Membership, peer: Peer, to: Boot, nonce: number): Mutable<Ack> {
  const { message } = takeAck(self, peer.address, cookieTo(peer, to), nonce);
  tell(self, peer, message);
  return message;
}

/**
 * Acknowledges `nonce` to a process that lacks a valid cookie. The ack carries the cookie, which the process presents
 * in an ack of its own.
 */
export function challenge(
  self: Membership,
  address: string,
  { shown, expected, peer }: { readonly shown: Cookie; readonly expected: Cookie; readonly peer: Peer | undefined },
  nonce: number,
): void {
  const { message } = takeAck(self, address, shown, nonce);
  message.cookie = expected;
  // Omit gossip, or an unverified sender would receive more than it sent.
  message.voters = voterListFor(self, peer);
  // Metadata enlarges the reply too, so it is sent only where a forged ping cannot direct it at a third party.
  const { sealed, metadata } = self.context.config;
  if (sealed || peer?.configured === true) message.metadata = metadata;
}

/** Presents the cookie that the peer issued. Also issues the peer's cookie if the peer has not presented it yet. */
export function showCookie(self: Membership, peer: Peer, to: Boot, expected: Cookie): void {
  const { message } = takeAck(self, peer.address, cookieTo(peer, to), UNASKED_NONCE);
  message.cookie = expected;
  message.voters = voterListFor(self, peer);
  message.metadata = self.context.config.metadata;
}

/** Asks a peer for its metadata, unless the handshake is still to come, which brings the metadata anyway. */
export function askForMetadata(self: Membership, peer: Peer): void {
  if (cookieTo(peer) !== NO_COOKIE) send(self, peer, { kind: "metadata-query" });
}

/** Answers a peer's query for this member's metadata. */
export function tellMetadata(self: Membership, peer: Peer): void {
  takeAck(self, peer.address, cookieTo(peer), UNASKED_NONCE).message.metadata = self.context.config.metadata;
}

/** Sends the local voter list to a process from another cluster. */
export function tellVoters(self: Membership, address: string, shown: Cookie, peer: Peer | undefined): void {
  const { message } = takeAck(self, address, shown, UNASKED_NONCE);
  message.voters = voterListFor(self, peer);
}

function takeAck(self: Membership, address: string, cookie: Cookie, nonce: number): Sent<Ack> {
  const { effects, pool } = self.context;
  const sent = pool.ack();
  sent.address = address;
  sent.cookie = cookie;
  const { message } = sent;
  void ({
    nonce: message.nonce = nonce,
    cookie: message.cookie = NO_COOKIE,
    metadata: message.metadata = undefined,
    answer: message.answer = undefined,
    gossip: message.gossip = undefined,
    voters: message.voters = undefined,
  } satisfies Omit<Ack, "kind" | "status">);
  effects.push(sent);
  return sent;
}

/** Adds gossip and, if due, the voter list. Unverified processes get neither. */
function tell(self: Membership, peer: Peer, message: Mutable<Ping> | Mutable<Ack>): void {
  if (!peer.proved || !peer.alive) return;
  message.voters = voterListDue(self, peer);
  const gossip: Mutable<Gossip> = self.context.pool.gossip();
  void ({
    leaderHint: gossip.leaderHint = undefined,
    rumors: gossip.rumors = rumorsFor(self, peer, message.voters === undefined ? 0 : VOTERS_BYTES),
  } satisfies Gossip);
  message.gossip = gossip;
}
