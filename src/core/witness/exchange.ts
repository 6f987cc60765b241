/**
 * What members tell each other about the record. Every heartbeat, claim and vote shows its sender's version, and a
 * member that is behind is sent the record.
 *
 * @module
 */

import { drop } from "../drop.ts";
import { noteMismatch, noteReport } from "../election/witness_news.ts";
import { highestTermOf, isAbsurd, leaseLength } from "../lease/mod.ts";
import type { Peer } from "../membership/peer.ts";
import { cookieTo, send } from "../membership/sending.ts";
import type { Heard, Membership } from "../membership/state.ts";
import type { Mutable } from "../message/blank.ts";
import { type Message, NO_COOKIE, type WithRecordStatus } from "../message/message.ts";
import type { RecordStatus } from "../message/record.ts";
import { ageOf, isKin, raiseFloor, type SaidOfRecord, sayRecord } from "../voters/mod.ts";
import { followsPlatform } from "./platform.ts";
import { periodOf } from "./reads.ts";
import { isLeaving, type PeerStatus, statusOf, type WitnessState } from "./state.ts";

/** Intervals between two copies of one record to a peer. */
const RESEND = 1 / 4;
/** Timeouts for which a peer with another record counts as heard. */
const STILL_HEARD = 2;

/** Whether a sender with a witness adds its status to such a message. */
export function mayHaveStatus(
  message: Message,
): message is Extract<Message, { kind: "ping" | "ack" | "claims" | "votes" }> {
  const { kind } = message;
  return kind === "ping" || kind === "ack" || kind === "claims" || kind === "votes";
}

/**
 * Drops a message if only one of its sender and this member has a witness, and returns whether it did. They could not
 * count each other's votes. A member without one answers as earlier versions do, so that the other hears of it.
 */
export function dropsOtherKind(self: WitnessState | undefined, membership: Membership, message: Message): boolean {
  if (!mayHaveStatus(message) || (message.witness === undefined) === (self === undefined)) return false;
  const { context } = membership;
  if ("status" in message) {
    const { id, address: source } = message.status;
    if (context.config.sealed || membership.peers.get(source)?.configured === true) {
      context.effects.push({
        kind: "mismatch",
        what: self ? "no-witness" : "witness",
        member: { id, source },
        value: 0,
      });
      if (self !== undefined) self.otherKindAt = context.now;
    }
  }
  if (self === undefined && message.kind === "ping") return false;
  drop(context, "foreign");
  return true;
}

/** Handles what a verified peer says about the record. Returns whether the election may go by the message. */
export function hear(self: WitnessState, { peer, message, isNews }: Heard): boolean {
  const { recorded, election, context, context: { now } } = self;
  if (message.kind === "leave") takeTerm(self, message.highestTerm ?? 0);
  if (!mayHaveStatus(message)) return true;
  const status = message.witness!;
  const known = isNews ? remember(self, peer, status) : statusOf(self, peer);
  const { lineage, version, highestTerm } = status;
  const isBehind = lineage === "" || (lineage === recorded.record?.lineage && version < recorded.record.version);
  if (isBehind && known !== undefined) tell(self, peer, known);
  if (lineage !== "" && lineage !== recorded.record?.lineage) self.otherLineageAt = now;
  const isOtherRecord = lineage !== "" &&
    lineage !== (recorded.base === undefined ? recorded.record : recorded.base)?.lineage;
  if (isOtherRecord && isNews) noteOtherRecord(self, status);
  if (!isKin(recorded, status)) return false;
  takeTerm(self, highestTerm);
  noteReport(election.witnessNews, status.age, context);
  return true;
}

/**
 * Whether a ping's sender has missed this member's last confirmation. It can take that only from an answer, and pings
 * that cross get none otherwise.
 */
export function owesConfirmation(self: WitnessState, { message }: Heard): boolean {
  const { recorded, context } = self;
  if (message.kind !== "ping" || !isKin(recorded, message.witness)) return false;
  return message.witness.age - ageOf(recorded.confirmedAt, context) > periodOf(self) / 2;
}

function takeTerm({ recorded, election }: WitnessState, term: number): void {
  if (!isAbsurd(election.lease, term)) raiseFloor(recorded, term);
}

/** The record was deleted, or the peer has another witness. In the latter case it goes on being confirmed. */
function noteOtherRecord(self: WitnessState, { lineage, age }: RecordStatus): void {
  const { now, config: { drift, timeout } } = self.context;
  const left = Math.min(leaseLength(self.config.outage, drift) - age, STILL_HEARD * timeout);
  noteMismatch(self.election.witnessNews, now);
  self.otherLineage = lineage;
  self.otherRecordUntil = Math.max(self.otherRecordUntil, now + left);
}

/** A first record comes from a peer only while the witness is silent. Only the witness can tell that it is this cluster's. */
export function acceptsRecord({ recorded, election, context: { now, config } }: WitnessState): boolean {
  const isSilent = recorded.base === undefined && now >= election.lease.startedAt + config.timeout;
  return recorded.record !== undefined || isSilent;
}

function remember(self: WitnessState, peer: Peer, status: RecordStatus): PeerStatus {
  const { lineage, machine, isLeaving, hasQuorum, acceptsFewer } = status;
  const { now } = self.context;
  let known = statusOf(self, peer);
  if (known === undefined) {
    known = {
      boot: peer.boot,
      lineage,
      machine,
      isLeaving,
      hasQuorum,
      acceptsFewer,
      followsPlatform: status.followsPlatform,
      heardAt: now,
      stayedAt: -Infinity,
      told: 0,
      toldAt: -Infinity,
    };
    self.statuses.set(peer, known);
  }
  if (isLeaving !== known.isLeaving) self.dueAt = now;
  known.lineage = lineage;
  known.isLeaving = isLeaving;
  known.hasQuorum = hasQuorum;
  known.followsPlatform = status.followsPlatform;
  known.heardAt = now;
  return known;
}

/** Sends a peer this member's record, unless that is on its way. */
export function tell(self: WitnessState, peer: Peer, known: PeerStatus): void {
  const { membership, recorded: { record, adoptions }, context: { now, config } } = self;
  if (record === undefined || cookieTo(peer) === NO_COOKIE) return;
  if (known.told === adoptions && now - known.toldAt < RESEND * config.interval) return;
  known.told = adoptions;
  known.toldAt = now;
  send(membership, peer, { kind: "record", record });
}

/** Adds this member's status to the messages of a step. It is as of the step's end, so no vote in them is newer. */
export function sayRecordStatus(self: WitnessState): void {
  const { recorded, election, context: { effects, pool: { recordStatus: status } } } = self;
  sayRecord(recorded, status);
  void ({
    highestTerm: status.highestTerm = highestTermOf(election.lease),
    machine: status.machine = self.machine,
    isLeaving: status.isLeaving = isLeaving(self),
    hasQuorum: status.hasQuorum = self.hasQuorum,
    acceptsFewer: status.acceptsFewer = self.config.isAdaptive === true,
    followsPlatform: status.followsPlatform = followsPlatform(self),
  } satisfies Omit<RecordStatus, SaidOfRecord>);
  for (let index = 0; index < effects.length; index++) {
    const effect = effects[index]!;
    if (effect.kind !== "send" || !mayHaveStatus(effect.message)) continue;
    const message: Mutable<WithRecordStatus> = effect.message;
    message.witness = status;
  }
}
