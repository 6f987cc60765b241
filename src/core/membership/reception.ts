/**
 * Handles the membership data in a packet. Invalid packets are dropped and counted. Election data is returned as a
 * small result.
 *
 * A sender is verified by a handshake. Its first ping is answered with a cookie, sent to the address that it advertises
 * (a greeting), and it presents that cookie from then on. A stranger is a sender that neither options nor discovery
 * list.
 *
 * @module
 */

import { drop } from "../drop.ts";
import type { InputEvent } from "../input.ts";
import type {
  Ack,
  AliveRumor,
  Boot,
  Cookie,
  Gossip,
  LeaderHint,
  Leave,
  Message,
  Ping,
  Release,
  Status,
} from "../message/message.ts";
import { NO_COOKIE, UNKNOWN_BOOT } from "../message/message.ts";
import { LIMITS } from "../../base/limits.ts";
import { answerPull, pullAll, takePage } from "./anti_entropy.ts";
import { takeToken } from "../util/bucket.ts";
import { foreignVoters, takeVoterList } from "./voter_lists.ts";
import { aliveRumor, queueBroadcast } from "./gossip.ts";
import {
  banish,
  expectedOf,
  findSender,
  isFull,
  isVerified,
  markAlive,
  matchAck,
  meet,
  noteVoter,
  update,
} from "./membership.ts";
import { lacksMetadata, metadataIn, storeMetadata } from "./metadata.ts";
import { paceOf } from "./pace.ts";
import type { Peer } from "./peer.ts";
import { acceptNack, acceptVouch, answerProbe, noteSign } from "./probing.ts";
import { ack, askForMetadata, challenge, cookieTo, showCookie, tellMetadata, tellVoters } from "./sending.ts";
import { type Heard, isCredible, isOutgoing, isVoter, listed, type Membership, orderOf } from "./state.ts";
import { isMesh } from "./swim.ts";
import { believe, broadcastMetadata, renew } from "./updates.ts";

type Packet = Extract<InputEvent, { kind: "packet" }>;
type Question = Exclude<Message, Heard["message"]>;

/** Handles a packet. Returns undefined if it holds nothing for the election. */
export function take(self: Membership, packet: Packet): Heard | undefined {
  const { from, cookie, message } = packet;
  switch (message.kind) {
    case "ping":
      return takePing(self, packet, message);
    case "ack":
      return takeAck(self, packet, message);
    case "release":
    case "leave":
      return takeFarewell(self, packet, message);
    case "claims":
    case "votes":
    case "record":
    case "list-request":
    case "list": {
      const peer = self.byBoot.get(from);
      if (peer === undefined || !isVerified(peer, from, cookie)) return drop(self.context, "bad-cookie");
      return result(self, peer, from, message, false, undefined, false);
    }
    default: {
      const peer = self.byBoot.get(from);
      if (peer === undefined || !isVerified(peer, from, cookie)) return drop(self.context, "bad-cookie");
      return takeQuestion(self, peer, from, message);
    }
  }
}

function takeQuestion(self: Membership, peer: Peer, from: Boot, message: Question): undefined {
  switch (message.kind) {
    case "probe":
      answerProbe(self, peer, message);
      break;
    case "vouch":
      acceptVouch(self, peer, message);
      break;
    case "nack":
      acceptNack(self, peer, message);
      break;
    case "metadata-query":
      tellMetadata(self, peer);
      break;
    case "pull":
      answerPull(self, peer, message);
      break;
    case "page":
      if (!takePage(self, peer, from, message)) drop(self.context, "unverified");
  }
}

function takePing(self: Membership, packet: Packet, message: Ping): Heard | undefined {
  const { now } = self.context;
  const { from, cookie } = packet;
  const { hears, status, request, gossip } = message;
  const peer = findSender(self, from, status);
  if (peer === undefined) return undefined;
  if (peer === "stranger" || !isVerified(peer, from, cookie)) {
    greet(self, packet, message, peer === "stranger" ? undefined : peer);
    return undefined;
  }
  if (message.voters !== undefined) {
    if (!isKin(self, peer, from, message)) return undefined;
    takeVoterList(self, peer, message.voters, status.beat);
  }
  const isNews = learn(self, peer, status, metadataIn(message, from));
  if (isNews) {
    noteSign(self, peer);
    if (hears) peer.lastHeardBy = now;
  }
  const leaderHint = hear(self, peer, gossip);
  const wantsAck = request?.urgent === true || !isMutual(self, peer);
  peer.lastPinged = now;
  return result(self, peer, from, message, isNews, leaderHint, wantsAck);
}

/**
 * Whether a ping crosses this member's own. Both sides then have a sign of life, so an ack is redundant. Pings in quick
 * succession are retries and do need an ack.
 */
function isMutual(self: Membership, peer: Peer): boolean {
  const { context: { now, config: { interval } } } = self;
  if (!isMesh(orderOf(self, peer).size)) return false;
  return now - peer.lastPinged > interval * 0.4 && now - peer.lastPing <= interval * (paceOf(self) + 0.6);
}

/** Sends a process its cookie at its advertised address, so a spoofing sender never sees it. */
function greet(self: Membership, { source, from }: Packet, { nonce, status: { address } }: Ping, known?: Peer): void {
  const { context, context: { now } } = self;
  const isConfigured = known?.configured === true;
  const bucket = isConfigured ? self.greetings.configured : self.greetings.others;
  // Each voter may be greeted once per interval despite the rate limit. Otherwise a flood of pings in one member's name
  // would lock out the voters.
  const isReserved = known !== undefined && isVoter(self, known) && now - known.challengedAt >= context.config.interval;
  if (!isReserved && !takeToken(bucket, LIMITS.greetings, now)) return drop(context, "flooded");
  if (known === undefined && isFull(self)) return drop(context, "too-many-members");
  // The sender may be behind a NAT and unreachable at its advertised address.
  if (!isConfigured && source !== address) drop(context, "elsewhere");
  const expected = expectedOf(self, address, from, known);
  if (known !== undefined) known.challengedAt = now;
  const shown = known === undefined ? NO_COOKIE : cookieTo(known, from);
  challenge(self, address, { shown, expected, peer: known }, nonce);
}

function takeAck(self: Membership, packet: Packet, message: Ack): Heard | undefined {
  const { from, cookie } = packet;
  const { nonce, status } = message;
  const sender = findSender(self, from, status);
  if (sender === undefined) return undefined;
  const known = sender === "stranger" ? undefined : sender;
  const expected = expectedOf(self, status.address, from, known);
  const shows = cookie === expected;
  const matched = known !== undefined && matchAck(self, known, nonce, mayHaveAwaitedAdmission(self, known, from));
  // An ack that presents the right cookie may be a replay, unless this member has sent that cookie recently.
  const isAsked = known === undefined || self.context.now - known.challengedAt <= self.context.config.timeout;
  if (!matched && !(shows && isAsked) && !(known !== undefined && isVerified(known, from, cookie))) {
    return drop(self.context, "bad-cookie");
  }
  if (!isKin(self, known, from, message)) {
    // Reply with the local voter list so the sender detects the mismatch too.
    if (message.cookie !== NO_COOKIE) tellVoters(self, status.address, message.cookie, known);
    return undefined;
  }
  const isAnswer = matched || (shows && isAsked);
  if (isAnswer && !mayEnter(self, known, from)) return drop(self.context, "flooded");
  const peer = known ?? meet(self, status.address);
  if (peer === undefined) return undefined;
  if (isAnswer) {
    admit(self, peer, from, message);
    peer.lastHeardBy = self.context.now;
  }
  if (message.cookie !== NO_COOKIE) {
    accept(self, peer, from, message.cookie);
    showCookie(self, peer, from, shows ? NO_COOKIE : expected);
  }
  if (message.voters !== undefined) takeVoterList(self, peer, message.voters, status.beat);
  const isNews = learn(self, peer, status, metadataIn(message, from));
  if (isAnswer || isNews) noteSign(self, peer);
  const leaderHint = hear(self, peer, message.gossip);
  return result(self, peer, from, message, isNews, leaderHint, false);
}

/**
 * Whether an ack may have waited while one side checked in the witness's store that the other belongs to the cluster.
 * That delay says nothing about the network or the peer's load. A process is checked only once, and its cookie shows
 * that both sides have passed. So a later handshake counts in full: after a pause it may be the only sign of overload.
 */
function mayHaveAwaitedAdmission(self: Membership, peer: Peer, from: Boot): boolean {
  return self.context.voters.recorded !== undefined && peer.givenBy !== from;
}

/**
 * Whether the process belongs to this cluster, judging by its voter list. A foreign process is neither admitted nor
 * asked for anything, and rumors that it is alive are ignored.
 */
function isKin(self: Membership, peer: Peer | undefined, from: Boot, { status, voters }: Ping | Ack): boolean {
  if (voters === undefined) {
    if (peer?.foreign !== from) return true;
    drop(self.context, "foreign");
    return false;
  }
  const shared = foreignVoters(self, peer, voters);
  if (shared === undefined) return true;
  drop(self.context, "foreign");
  if (peer === undefined) {
    const member = { id: status.id, source: status.address };
    self.context.effects.push({ kind: "mismatch", what: "foreign", member, value: shared });
  } else banish(self, peer, from, shared, status.id);
  return false;
}

/**
 * Whether the process may be admitted. Unlisted processes are rate limited, because they could flood the application
 * with joins and leaves.
 */
function mayEnter(self: Membership, peer: Peer | undefined, from: Boot): boolean {
  const { context: { now, config }, greetings } = self;
  const isCredible = config.sealed || peer?.configured === true;
  if (isCredible || (peer?.alive === true && peer.boot === from)) return true;
  return takeToken(greetings.entries, LIMITS.entries, now);
}

function takeFarewell(self: Membership, packet: Packet, message: Release | Leave): Heard | undefined {
  const { from, cookie } = packet;
  let peer = self.byBoot.get(from) ?? self.departed.get(from);
  // The rumor of a leave may arrive before the leave message, and remove the peer. The message must still be accepted,
  // because only it frees the votes.
  if (message.kind === "leave") peer ??= self.voterPeers.items.find(({ boot }) => boot === from);
  if (peer === undefined || cookie !== expectedOf(self, peer.address, from, peer)) {
    return drop(self.context, "bad-cookie");
  }
  ack(self, peer, from, message.nonce);
  if (message.kind === "leave" && (peer.boot !== from || peer.departed === from)) return undefined;
  return result(self, peer, from, message, false, undefined, false);
}

/** Stores the cookie that a peer issued to this member. */
function accept(self: Membership, peer: Peer, from: Boot, cookie: Cookie): void {
  const isNew = peer.givenBy !== from || peer.given !== cookie;
  peer.given = cookie;
  peer.givenBy = from;
  if (isNew) self.context.effects.push({ kind: "introduced", boot: from });
}

/** Fills in the result. All datagrams reuse the same object. */
function result(
  { heard }: Membership,
  ...[peer, from, message, isNews, leaderHint, wantsAck]: [
    Peer,
    Boot,
    Heard["message"],
    boolean,
    LeaderHint | undefined,
    boolean,
  ]
): Heard {
  heard.peer = peer;
  heard.from = from;
  heard.message = message;
  heard.isNews = isNews;
  heard.leaderHint = leaderHint;
  heard.wantsAck = wantsAck;
  return heard;
}

/** Admits the process `from`, which has proved that it is alive at the peer's address. */
function admit(self: Membership, peer: Peer, from: Boot, message: Ack): void {
  if (peer.alive && peer.boot === from) {
    peer.proved = true;
    return;
  }
  const { incarnation, boot } = peer;
  const { status } = message;
  // Incarnations start at the wall clock's time. If the previous process's clock was far ahead, the new process cannot
  // outbid that incarnation, and is not asked to.
  const isReachable = incarnation <= status.incarnation + LIMITS.clockLead;
  const isOutdated = boot !== UNKNOWN_BOOT && status.incarnation <= incarnation && isReachable;
  markAlive(self, peer, from, { ...status, metadata: metadataIn(message, from) });
  peer.proved = true;
  if (isOutdated) {
    // Other members go by the higher incarnation, so they take this process for dead, or its predecessor for alive.
    // `disputed` makes this member tell the process, which then refutes.
    peer.disputed = incarnation;
    peer.incarnation = incarnation;
  } else queueBroadcast(self, aliveRumor(peer));
  // A process that was taken for dead is back, so a partition has healed. The other side may have more members.
  if (boot === from) pullAll(self, peer);
}

/** Applies a verified peer's status and returns whether it was new. A peer's id is fixed while it is alive. */
function learn(self: Membership, peer: Peer, status: Status, metadata: AliveRumor["metadata"]): boolean {
  if (status.beat <= peer.beat) return false;
  peer.beat = status.beat;
  if (status.voting) noteVoter(self, peer);
  // A dropped voter is retired once it has abstained for a timeout. If it is not even listed as a member, it must also
  // be idle: it may still be finishing a lead, and this member would give a retired peer no more votes.
  const abstains = isOutgoing(self, peer) && !status.voting && (status.idle || listed(self).has(peer.address));
  peer.abstainsSince = abstains ? Math.min(peer.abstainsSince, self.context.now) : Infinity;
  if (!mayChange(self, peer, status, metadata)) {
    drop(self.context, "flooded");
    return true;
  }
  const hasNewMetadata = storeMetadata(peer, status.incarnation, metadata);
  update(self, peer, status, hasNewMetadata);
  renew(self, peer, status.incarnation);
  if (hasNewMetadata) broadcastMetadata(self, peer);
  if (metadata === null && lacksMetadata(peer)) askForMetadata(self, peer);
  return true;
}

/**
 * Whether to apply a change of a peer's weight, eligibility or metadata. Strangers are rate limited, because each
 * change causes an `updated` event. A later heartbeat repeats a refused change.
 */
function mayChange(self: Membership, peer: Peer, status: Status, metadata: AliveRumor["metadata"]): boolean {
  if (isCredible(self, peer)) return true;
  const isSame = status.weight === peer.weight && status.eligible === peer.eligible &&
    (metadata ?? peer.metadata) === peer.metadata;
  return isSame || takeToken(self.greetings.updates, LIMITS.entries, self.context.now);
}

/** Applies the rumors from a verified peer and returns its leader hint for the election. */
function hear(self: Membership, teller: Peer, gossip: Gossip | undefined): LeaderHint | undefined {
  if (gossip === undefined || !isCredible(self, teller)) return undefined;
  const { rumors, leaderHint } = gossip;
  for (let index = 0; index < rumors.length; index++) believe(self, rumors[index]!);
  return leaderHint;
}
