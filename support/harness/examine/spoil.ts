/**
 * Poisons pooled objects as soon as their lifetime ends. Code that wrongly retains one then fails immediately instead
 * of reading later data.
 *
 * @module
 */

import type { Effect } from "../../../src/core/effect.ts";
import type { Ack, Message, Ping } from "../../../src/core/message/message.ts";
import type { MessagePool } from "../../../src/core/message/pool.ts";

/** Poison values for strings and objects. */
const SPOILT = "spoilt";
const WRECK = Object.freeze({ kind: SPOILT });

const STATUS = {
  beat: NaN,
  incarnation: NaN,
  weight: NaN,
  highestTerm: NaN,
  list: NaN,
  id: SPOILT,
  address: SPOILT,
  eligible: SPOILT,
  idle: SPOILT,
  voting: SPOILT,
  hasMetadata: SPOILT,
  leading: WRECK,
};
const RECORD_STATUS = {
  lineage: SPOILT,
  version: NaN,
  age: NaN,
  highestTerm: NaN,
  place: SPOILT,
  isLeaving: SPOILT,
  hasQuorum: SPOILT,
  acceptsFewer: SPOILT,
  followsPlatform: SPOILT,
};
const LEAD = { term: NaN, remaining: NaN };
const LEADER_HINT = { boot: SPOILT, term: NaN, beat: NaN, remaining: NaN };
const GOSSIP = { leaderHint: WRECK, rumors: WRECK };
const REQUEST = { sequence: NaN, part: NaN, lease: NaN, urgent: SPOILT, claims: WRECK };
const ANSWER = { sequence: NaN, epoch: NaN, votes: WRECK };
const PING = { nonce: NaN, hears: SPOILT, request: WRECK, answer: WRECK, gossip: WRECK, voters: WRECK };
const ACK = { nonce: NaN, metadata: SPOILT, cookie: SPOILT, answer: WRECK, gossip: WRECK, voters: WRECK };

function wreck(object: object | undefined, nonsense: object): void {
  // An already poisoned object was used twice. Its second copy exposes that.
  if (object !== undefined && object !== WRECK) Object.assign(object, nonsense);
}

function isHeartbeat(message: Message): message is Ping | Ack {
  return message.kind === "ping" || message.kind === "ack";
}

/**
 * Poisons a received heartbeat, except for its rumors, voters, claims and votes. The decoder allocates those, so they
 * may be retained.
 */
export function spoilReceived(message: Message): void {
  if ("witness" in message) wreck(message.witness, RECORD_STATUS);
  if (!isHeartbeat(message)) return;
  const { status, gossip } = message;
  wreck(status.leading, LEAD);
  wreck(status, STATUS);
  wreck(gossip?.leaderHint, LEADER_HINT);
  spoilOwn(message);
}

/** Poisons the objects that an effect must not share with other effects of its step. */
export function spoilTold(effect: Effect): void {
  if (effect.kind === "round-trip") wreck(effect, { ms: NaN });
  if (effect.kind !== "send" || !isHeartbeat(effect.message)) return;
  spoilOwn(effect.message);
  wreck(effect, { address: SPOILT, cookie: SPOILT });
}

/** Poisons the objects that a step shares between heartbeats or passes around within the core. */
export function spoilPool({ status, lead, leaderHint, recordStatus }: MessagePool): void {
  wreck(recordStatus, RECORD_STATUS);
  wreck(status, STATUS);
  wreck(lead, LEAD);
  wreck(leaderHint, LEADER_HINT);
}

function spoilOwn(message: Ping | Ack): void {
  wreck(message.gossip, GOSSIP);
  if (message.kind === "ping") wreck(message.request, REQUEST);
  wreck(message.answer, ANSWER);
  wreck(message, message.kind === "ack" ? ACK : PING);
}
