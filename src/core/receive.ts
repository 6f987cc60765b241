/**
 * Packet handling. Membership processes a packet first and passes its result to the election. The reply is sent last.
 * Only this file passes a packet's contents to the kernel as facts (`fact.ts`), which the kernel believes unchecked.
 *
 * @module
 */

import { drop } from "./drop.ts";
import { respond } from "./election/reception.ts";
import { acknowledgeRelease } from "./election/pacing.ts";
import { roundTripOf } from "./election/requests.ts";
import { deferAnswer } from "./election/voting.ts";
import { fact } from "./fact.ts";
import type { InputEvent, Instant } from "./input.ts";
import { deliver, freeLeaver, noteIdle } from "./lease/mod.ts";
import { depart, recordRoundTrip } from "./membership/membership.ts";
import { take } from "./membership/reception.ts";
import { ack, send } from "./membership/sending.ts";
import { hasSay, type Heard, isVoter, mayClaim } from "./membership/state.ts";
import { declareDead } from "./membership/suspicion.ts";
import { type Ack, type Boot, type Leave, UNKNOWN_BOOT } from "./message/message.ts";
import { takeCue } from "./rhythm.ts";
import type { Departure, MemberState } from "./state.ts";
import { confirmByAnswer, noteLeave, noteStatus, takeFromPeer } from "./voters/mod.ts";
import { acceptsRecord, dropsOtherKind, hear, mayHaveStatus, owesConfirmation } from "./witness/exchange.ts";
import { applyRecord } from "./witness/review.ts";
import type { WitnessState } from "./witness/state.ts";
import { noteAck } from "./witness/staying_voters.ts";

type Packet = Extract<InputEvent, { kind: "packet" }>;

/** Handles one packet. */
export function receive(self: MemberState, packet: Packet): void {
  const { membership, lease, election, witness, context } = self;
  const departure = self.closing?.departure;
  const { from, message } = packet;
  if (from === context.config.boot || from === UNKNOWN_BOOT) return drop(context, "misdirected");
  if (dropsOtherKind(witness, membership, message)) return;
  if (message.kind === "ack") acknowledgeRelease(election, from, message.nonce);
  if (departure !== undefined && message.kind === "ping") return;
  if (departure !== undefined && message.kind === "ack") return noteDeparture(departure, from, message);
  const askedAt = witness !== undefined && message.kind === "ack" ? sendTimeOf(self, message) : undefined;
  const heard = take(membership, packet);
  if (heard === undefined) return;
  deliver(lease, heard.peer.address, from, fact(message));
  if (message.kind === "leave") hearLeave(self, heard, message);
  const counts = witness === undefined || !hasSay(membership, heard.peer) || hearOfRecord(witness, heard, askedAt);
  // The message has brought a new record. A heartbeat goes out at once, to ask the new voters for their votes and to
  // show the old ones that this member has adopted it.
  if (witness !== undefined && applyRecord(witness, false)) self.nextHeartbeat = context.now;
  const isIdle = heard.isNews && "status" in message && message.status.idle;
  if (counts && isIdle && mayClaim(membership, heard.peer)) noteIdle(lease, fact(heard.peer.address));
  const answer = counts ? respond(election, heard) : undefined;
  if (message.kind === "claims") {
    if (answer !== undefined) send(membership, heard.peer, { kind: "votes", answer });
    return;
  }
  if (message.kind === "ping" && heard.isNews) {
    const trip = message.answer !== undefined && isVoter(membership, heard.peer)
      ? roundTripOf(election, message.answer)
      : undefined;
    if (trip !== undefined) recordRoundTrip(membership, heard.peer, trip);
    if (takeCue(self, heard.peer) && answer !== undefined && deferAnswer(election, heard.peer, answer)) return;
  }
  const wantsAck = heard.wantsAck || (witness !== undefined && owesConfirmation(witness, heard));
  if (wantsAck) ack(membership, heard.peer, from, message.kind === "ping" ? message.nonce : 0).answer = answer;
}

/** Returns when this member sent the ping that an ack answers. Call it before `take`, which forgets that ping. */
export function sendTimeOf({ membership }: MemberState, { nonce, status }: Ack): Instant | undefined {
  const ping = membership.peers.get(status.address)?.pings.find(nonce);
  return ping && { now: ping.sentAt, wall: ping.wall };
}

function hearLeave({ membership, lease, context }: MemberState, { peer }: Heard, { idle }: Leave): void {
  // Only a trusted peer's leave counts for the kernel, because a stranger could send one under the boot of a voter.
  if (hasSay(membership, peer)) noteLeave(context.voters, fact(lease.received), idle);
  depart(membership, peer);
  if (peer.alive) declareDead(membership, peer, true);
  if (hasSay(membership, peer)) freeLeaver(lease, fact(lease.received));
}

/**
 * Handles what a message says about the witness's record, and returns whether the election may use the message.
 * `askedAt` is when this member sent the ping that the message answers, if it is an ack.
 */
function hearOfRecord(witness: WitnessState, heard: Heard, askedAt: Instant | undefined): boolean {
  const { recorded, context, election: { lease: { received } } } = witness;
  // Facts come from the kernel's own reference to the message. `heard` has passed through membership, which is policy.
  const message = received.message!;
  if (message.kind === "record" && acceptsRecord(witness)) takeFromPeer(recorded, fact(message.record));
  if (mayHaveStatus(message)) {
    noteStatus(recorded, received.boot, fact(message.witness!));
    if (askedAt !== undefined) confirmByAnswer(context.voters, message.witness, fact(askedAt));
  }
  const counts = hear(witness, heard);
  if (counts && askedAt !== undefined) noteAck(witness, heard, askedAt.now);
  return counts;
}

/** Marks a leave message as acknowledged if the ack matches it. */
function noteDeparture({ pending }: Departure, from: Boot, { nonce, status: { address } }: Ack): void {
  const leave = pending.get(address);
  if (leave?.boot === from && leave.nonce === nonce) pending.delete(address);
}
