/**
 * Blank message objects for reuse. Heartbeats go to every peer all the time, so new objects would create constant
 * garbage. The initial values are placeholders that the caller must overwrite.
 *
 * @module
 */

import type { Ack, Answer, Claim, Gossip, LeaderHint, Ping, Request, Rumor, Status, Vote } from "./message.ts";
import { NO_COOKIE, UNKNOWN_BOOT } from "./message.ts";
import { type RecordStatus, UNKNOWN_MACHINE } from "./record.ts";

/** A writable version of a type, for objects that are reused. */
export type Mutable<Whole> = { -readonly [Part in keyof Whole]: Whole[Part] };

/** A shared empty array, because most heartbeats carry no rumors. */
export const NO_RUMORS: readonly Rumor[] = [];

/** Shared empty arrays, because most requests carry no claims and most answers no votes. */
export const NO_CLAIMS: readonly Claim[] = [];
export const NO_VOTES: readonly Vote[] = [];

/** The leadership part of a status. */
export type Lead = NonNullable<Status["leading"]>;

export function newStatus(): Mutable<Status> {
  return {
    beat: 0,
    incarnation: 0,
    id: "",
    address: "",
    weight: 0,
    eligible: false,
    idle: false,
    voting: false,
    highestTerm: 0,
    leading: undefined,
    list: 0,
    hasMetadata: false,
  };
}

export function newRecordStatus(): Mutable<RecordStatus> {
  return {
    lineage: "",
    version: 0,
    age: Infinity,
    highestTerm: 0,
    place: "",
    machine: UNKNOWN_MACHINE,
    isLeaving: false,
    hasQuorum: false,
    acceptsFewer: false,
    followsPlatform: false,
  };
}

export function newLead(): Mutable<Lead> {
  return { term: 0, remaining: 0 };
}

export function newLeaderHint(): Mutable<LeaderHint> {
  return { boot: UNKNOWN_BOOT, term: 0, beat: 0, remaining: 0 };
}

export function newRequest(): Mutable<Request> {
  return { sequence: 0, part: 0, lease: 0, urgent: false, claims: NO_CLAIMS };
}

export function newAnswer(): Mutable<Answer> {
  return { sequence: 0, epoch: 0, votes: NO_VOTES };
}

export function newGossip(): Mutable<Gossip> {
  return { leaderHint: undefined, rumors: NO_RUMORS };
}

export function newPing(status: Status): Mutable<Ping> {
  const empty = { request: undefined, answer: undefined, gossip: undefined, voters: undefined };
  return { kind: "ping", nonce: 0, hears: false, status, ...empty, witness: undefined };
}

export function newAck(status: Status): Mutable<Ack> {
  const empty = { answer: undefined, gossip: undefined, voters: undefined, metadata: undefined };
  return { kind: "ack", nonce: 0, cookie: NO_COOKIE, status, ...empty, witness: undefined };
}
