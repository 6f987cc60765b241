/**
 * The wire format of pings and acks. Each has a nonce (and an ack a cookie), two bytes of flags, the sender's status,
 * and then the optional fields whose flags are set.
 *
 * `exact` makes a reader refuse flags that it does not know (see `flags.ts`).
 *
 * @module
 */

import { type Lead, newAck, newLead, newPing, newStatus } from "../core/message/blank.ts";
import type { Ack, Answer, Gossip, Ping, Status, VoterList } from "../core/message/message.ts";
import { BOOT_BYTES, DOUBLE_BYTES, INTEGER_BYTES, type Sizes, total } from "../core/message/size.ts";
import { BOUNDS, LIMITS } from "../base/limits.ts";
import { readAddress, writeAddress } from "./address_bytes.ts";
import { type ByteReader, type ByteWriter, DURATION_BYTES, MICROSECONDS } from "./bytes.ts";
import { ANSWER_BYTES, readAnswer, readRequest, REQUEST_BYTES, writeAnswer, writeRequest } from "./claims.ts";
import type { Steps } from "./fields.ts";
import { known, readFlags } from "./flags.ts";
import { GOSSIP_BYTES, readGossip, writeGossip } from "./gossip.ts";
import { readMetadata, writeMetadata } from "./metadata.ts";
import { readRecordStatus, writeRecordStatus } from "./record.ts";

const STATUS_ELIGIBLE = 1;
const IDLE = 2;
const LEADING = 4;
/** The flag that announces a voter's answer to a request for votes. */
const ANSWER = 8;
const GOSSIP = 16;
const VOTING = 32;
/** Only a ping may have this flag. */
const HEARS = 64;
const VOTERS = 128;
/** Only a ping may have this flag. */
const REQUEST = 256;
/**
 * The flag that announces `status.list`, the version of the sender's list of named elections. Version 0 is left out.
 */
const LIST = 512;
const HAS_METADATA = 4096;
/** Only an ack may have this flag. */
const METADATA = 8192;
/** The flag that announces the field `witness`. That field comes last. */
const WITNESS = 16384;
const COMMON_FLAGS = WITNESS | STATUS_ELIGIBLE | IDLE | LEADING | ANSWER | GOSSIP | VOTING | VOTERS | LIST |
  HAS_METADATA;
const ACK_FLAGS = COMMON_FLAGS | METADATA;
const PING_FLAGS = COMMON_FLAGS | HEARS | REQUEST;
/** The flags of a voter list, which has a byte of flags of its own. */
const LISTS_RECEIVER = 1;
const IS_MANY = 2;

const FLAGS_BYTES = 2;
/** Size of the longest address (IPv6). */
const ADDRESS_BYTES = 19;

/** Every decoded ping and ack is read into these objects, so that decoding creates no garbage. */
const lead = newLead();
const status = newStatus();
const ping = newPing(status);
const ack = newAck(status);

const LEAD_BYTES = total({ term: INTEGER_BYTES, remaining: DURATION_BYTES } satisfies Sizes<Lead>);
const STATUS_BYTES = total(
  {
    beat: INTEGER_BYTES,
    incarnation: INTEGER_BYTES,
    highestTerm: INTEGER_BYTES,
    address: ADDRESS_BYTES,
    weight: DOUBLE_BYTES,
    leading: LEAD_BYTES,
    list: INTEGER_BYTES,
    // The length prefix only. `statusBytes` adds the id itself.
    id: 1,
    // These are encoded as flags.
    eligible: 0,
    idle: 0,
    voting: 0,
    hasMetadata: 0,
  } satisfies Sizes<Status>,
);
/**
 * The maximum sizes of the fields that pings and acks share. `voters` counts as 0, because a sender that adds a voter
 * list takes `VOTERS_BYTES` from the room for rumors. The field `witness` is not listed: a member with a witness
 * subtracts its size from that room too. Rumors are the news about members that fills the rest of a datagram.
 */
const COMMON_BYTES = {
  kind: 1,
  nonce: INTEGER_BYTES,
  status: STATUS_BYTES,
  answer: ANSWER_BYTES,
  gossip: GOSSIP_BYTES,
  voters: 0,
};
const PING_BYTES = total({ ...COMMON_BYTES, hears: 0, request: REQUEST_BYTES } satisfies Sizes<Ping>);
/** The maximum size of an ack. Metadata counts as 0, because an ack that has it uses the room for rumors. */
const ACK_BYTES = total({ ...COMMON_BYTES, metadata: 0, cookie: BOOT_BYTES } satisfies Sizes<Ack>);

/** Returns the maximum size of a ping or ack from the member `id`, excluding rumors. */
export function statusBytes(id: string): number {
  return FLAGS_BYTES + Math.max(PING_BYTES, ACK_BYTES) + new TextEncoder().encode(id).length;
}

/** Writes the fields of a ping after the kind byte. */
export function writePing(writer: ByteWriter, ping: Ping): void {
  const { nonce, hears, status, request, answer, gossip, voters, witness } = ping;
  const asks = (request === undefined ? 0 : REQUEST) | (witness === undefined ? 0 : WITNESS);
  const flags = asks | answerFlag(answer) | gossipFlag(gossip) | votersFlag(voters) | (hears ? HEARS : 0);
  void ({
    nonce: writer.integer(nonce, "nonce"),
    status: writeStatus(writer, status, flags),
    request: request && writeRequest(writer, request),
    answer: answer && writeAnswer(writer, answer),
    gossip: gossip && writeGossip(writer, gossip),
    voters: voters && writeVoters(writer, voters),
    witness: witness && writeRecordStatus(writer, witness),
  } satisfies Steps<Omit<Ping, "kind" | "hears">>);
}

/** Writes the fields of an ack after the kind byte. */
export function writeAck(writer: ByteWriter, ack: Ack): void {
  const { nonce, cookie, status, answer, gossip, voters, metadata, witness } = ack;
  const last = (metadata === undefined ? 0 : METADATA) | (witness === undefined ? 0 : WITNESS);
  const flags = answerFlag(answer) | gossipFlag(gossip) | votersFlag(voters) | last;
  void ({
    nonce: writer.integer(nonce, "nonce"),
    cookie: writer.boot(cookie, "cookie"),
    status: writeStatus(writer, status, flags),
    answer: answer && writeAnswer(writer, answer),
    gossip: gossip && writeGossip(writer, gossip),
    voters: voters && writeVoters(writer, voters),
    metadata: metadata !== undefined && writeMetadata(writer, metadata),
    witness: witness && writeRecordStatus(writer, witness),
  } satisfies Steps<Omit<Ack, "kind">>);
}

function answerFlag(answer: Answer | undefined): number {
  return answer === undefined ? 0 : ANSWER;
}

function gossipFlag(gossip: Gossip | undefined): number {
  return gossip === undefined ? 0 : GOSSIP;
}

function votersFlag(voters: VoterList | undefined): number {
  return voters === undefined ? 0 : VOTERS;
}

/** The status fields that are encoded as flags. */
type Flag = "eligible" | "idle" | "voting" | "hasMetadata";

function writeStatus(writer: ByteWriter, status: Status, others: number): void {
  const { leading } = status;
  let flags = others | (leading === undefined ? 0 : LEADING) | (status.list === 0 ? 0 : LIST);
  void ({
    eligible: flags |= status.eligible ? STATUS_ELIGIBLE : 0,
    idle: flags |= status.idle ? IDLE : 0,
    voting: flags |= status.voting ? VOTING : 0,
    hasMetadata: flags |= status.hasMetadata ? HAS_METADATA : 0,
  } satisfies Steps<Pick<Status, Flag>>);
  writer.u16(flags);
  void ({
    beat: writer.integer(status.beat, "beat"),
    incarnation: writer.integer(status.incarnation, "incarnation"),
    id: writer.text(status.id, BOUNDS.maxNameBytes, "id"),
    address: writeAddress(writer, status.address, "address"),
    weight: writer.finite(status.weight, "weight"),
    highestTerm: writer.integer(status.highestTerm, "highestTerm"),
    leading: leading && writeLead(writer, leading),
    list: status.list > 0 && writer.integer(status.list, "list"),
  } satisfies Steps<Omit<Status, Flag>>);
}

function writeLead(writer: ByteWriter, { term, remaining }: Lead): void {
  void ({
    term: writer.integer(term, "leading.term"),
    // Round down, so that the receiver never takes the leader's lease for longer than it is.
    remaining: writer.microseconds(Math.floor(remaining * MICROSECONDS), "leading.remaining"),
  } satisfies Steps<Lead>);
}

function writeVoters(writer: ByteWriter, { listsReceiver, isMany, hashes }: VoterList): void {
  if (hashes.length > LIMITS.toldVoters) {
    throw new RangeError(`Cannot encode "voters": must be ${LIMITS.toldVoters} at most, got ${hashes.length}`);
  }
  let flags = 0;
  void ({
    listsReceiver: flags |= listsReceiver ? LISTS_RECEIVER : 0,
    isMany: flags |= isMany ? IS_MANY : 0,
    hashes: writeHashes(writer, flags, hashes),
  } satisfies Steps<VoterList>);
}

function writeHashes(writer: ByteWriter, flags: number, hashes: readonly number[]): void {
  writer.u8(flags);
  writer.u8(hashes.length);
  for (const hash of hashes) writer.u32(hash);
}

/** Reads the fields of a ping after the kind byte, into a reused object. */
export function readPing(reader: ByteReader, exact: boolean): Ping {
  ping.nonce = reader.integer();
  const flags = known(reader, reader.u16(), PING_FLAGS, exact);
  void ({
    hears: ping.hears = (flags & HEARS) !== 0,
    status: ping.status = readStatus(reader, flags),
    request: ping.request = flags & REQUEST ? readRequest(reader, exact) : undefined,
    answer: ping.answer = flags & ANSWER ? readAnswer(reader) : undefined,
    gossip: ping.gossip = flags & GOSSIP ? readGossip(reader) : undefined,
    voters: ping.voters = flags & VOTERS ? readVoters(reader, exact) : undefined,
    witness: ping.witness = flags & WITNESS ? readRecordStatus(reader, exact) : undefined,
  } satisfies Omit<Ping, "kind" | "nonce">);
  return ping;
}

/** Reads the fields of an ack after the kind byte, into a reused object. */
export function readAck(reader: ByteReader, exact: boolean): Ack {
  ack.nonce = reader.integer();
  ack.cookie = reader.bootOrNone();
  const flags = known(reader, reader.u16(), ACK_FLAGS, exact);
  void ({
    status: ack.status = readStatus(reader, flags),
    answer: ack.answer = flags & ANSWER ? readAnswer(reader) : undefined,
    gossip: ack.gossip = flags & GOSSIP ? readGossip(reader) : undefined,
    voters: ack.voters = flags & VOTERS ? readVoters(reader, exact) : undefined,
    metadata: ack.metadata = flags & METADATA ? readMetadata(reader) : undefined,
    witness: ack.witness = flags & WITNESS ? readRecordStatus(reader, exact) : undefined,
  } satisfies Omit<Ack, "kind" | "nonce" | "cookie">);
  return ack;
}

function readStatus(reader: ByteReader, flags: number): Status {
  void ({
    beat: status.beat = reader.integer(),
    incarnation: status.incarnation = reader.integer(),
    id: status.id = reader.text(BOUNDS.maxNameBytes),
    address: status.address = readAddress(reader),
    weight: status.weight = reader.finite(),
    eligible: status.eligible = (flags & STATUS_ELIGIBLE) !== 0,
    idle: status.idle = (flags & IDLE) !== 0,
    voting: status.voting = (flags & VOTING) !== 0,
    highestTerm: status.highestTerm = reader.integer(),
    leading: status.leading = flags & LEADING ? readLead(reader) : undefined,
    list: status.list = flags & LIST ? reader.integer() : 0,
    hasMetadata: status.hasMetadata = (flags & HAS_METADATA) !== 0,
  } satisfies Status);
  return status;
}

function readLead(reader: ByteReader): Lead {
  void ({
    term: lead.term = reader.integer(),
    remaining: lead.remaining = reader.u32() / MICROSECONDS,
  } satisfies Lead);
  return lead;
}

/** Reads a voter list into a new object, because the receiver keeps it. */
function readVoters(reader: ByteReader, exact: boolean): VoterList {
  const flags = readFlags(reader, LISTS_RECEIVER | IS_MANY, exact);
  const count = reader.u8();
  if (count > LIMITS.toldVoters) reader.fail();
  const hashes = Array.from({ length: Math.min(count, LIMITS.toldVoters) }, () => reader.u32());
  return { listsReceiver: (flags & LISTS_RECEIVER) !== 0, isMany: (flags & IS_MANY) !== 0, hashes };
}
