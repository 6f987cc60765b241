/**
 * The wire format of gossip, which pings and acks carry. Gossip consists of a _leader hint_, which passes on what the
 * sender knows of the leader's lease, and of _rumors_, each of which says that a member is alive, suspect or dead.
 *
 * @module
 */

import type { AliveRumor, DeadRumor, Gossip, LeaderHint, Rumor, SuspectRumor } from "../core/message/message.ts";
import { newGossip, newLeaderHint, NO_RUMORS } from "../core/message/blank.ts";
import { BOOT_BYTES, INTEGER_BYTES, type Sizes, total } from "../core/message/size.ts";
import { BOUNDS } from "../base/limits.ts";
import { readAddress, writeAddress } from "./address_bytes.ts";
import { type ByteReader, type ByteWriter, DURATION_BYTES, MICROSECONDS } from "./bytes.ts";
import type { Steps } from "./fields.ts";
import { readMetadata, writeMetadata } from "./metadata.ts";

const ALIVE = 1;
const SUSPECT = 2;
const DEAD = 3;
const LEFT = 4;
/** Flags that an alive rumor combines with {@linkcode ALIVE} in its first byte. */
const RUMOR_ELIGIBLE = 16;
const WITH_METADATA = 32;
const METADATA_LEFT_OUT = 64;

/** Every decoded leader hint and gossip is read into these two objects, so that decoding creates no garbage. */
const leaderHint = newLeaderHint();
const gossip = newGossip();

/** The maximum size of gossip without its rumors. The sender adds only as many rumors as fit in the remaining room. */
export const GOSSIP_BYTES: number = total(
  {
    // A presence byte, then the hint.
    leaderHint: 1 + total(
      {
        boot: BOOT_BYTES,
        term: INTEGER_BYTES,
        beat: INTEGER_BYTES,
        remaining: DURATION_BYTES,
      } satisfies Sizes<LeaderHint>,
    ),
    // Only the two bytes that hold the number of rumors.
    rumors: 2,
  } satisfies Sizes<Gossip>,
);

/** Writes the gossip of a ping or an ack. */
export function writeGossip(writer: ByteWriter, { leaderHint, rumors }: Gossip): void {
  void ({
    leaderHint: writeLeaderHint(writer, leaderHint),
    rumors: writeRumors(writer, rumors),
  } satisfies Steps<Gossip>);
}

function writeLeaderHint(writer: ByteWriter, hint: LeaderHint | undefined): void {
  writer.u8(hint === undefined ? 0 : 1);
  if (hint === undefined) return;
  const { boot, term, beat, remaining } = hint;
  void ({
    boot: writer.boot(boot, "leaderHint.boot"),
    term: writer.integer(term, "leaderHint.term"),
    beat: writer.integer(beat, "leaderHint.beat"),
    // Round down, so that the receiver never takes the leader's lease for longer than it is.
    remaining: writer.microseconds(Math.floor(remaining * MICROSECONDS), "leaderHint.remaining"),
  } satisfies Steps<LeaderHint>);
}

/** Reads the gossip of a ping or an ack. Except for its rumors, the result is valid only until the next read. */
export function readGossip(reader: ByteReader): Gossip {
  const flag = reader.u8();
  if (flag > 1) reader.fail();
  void ({
    leaderHint: gossip.leaderHint = flag === 1 ? readLeaderHint(reader) : undefined,
    rumors: gossip.rumors = readRumors(reader),
  } satisfies Gossip);
  return gossip;
}

function readLeaderHint(reader: ByteReader): LeaderHint {
  void ({
    boot: leaderHint.boot = reader.boot(),
    term: leaderHint.term = reader.integer(),
    beat: leaderHint.beat = reader.integer(),
    remaining: leaderHint.remaining = reader.u32() / MICROSECONDS,
  } satisfies LeaderHint);
  return leaderHint;
}

/** Writes a count-prefixed list of rumors. */
export function writeRumors(writer: ByteWriter, rumors: readonly Rumor[]): void {
  writer.u16(rumors.length);
  for (const rumor of rumors) writeRumor(writer, rumor);
}

/** Reads a count-prefixed list of rumors. A truncated list fails the reader. */
export function readRumors(reader: ByteReader): readonly Rumor[] {
  const count = reader.u16();
  if (count === 0) return NO_RUMORS;
  const rumors: Rumor[] = [];
  while (rumors.length < count && !reader.failed) rumors.push(readRumor(reader));
  return rumors;
}

function writeRumor(writer: ByteWriter, rumor: Rumor): void {
  const { address, boot, incarnation } = rumor;
  switch (rumor.kind) {
    case "alive":
      void ({
        eligible: writer.u8(ALIVE | (rumor.eligible ? RUMOR_ELIGIBLE : 0) | metadataFlag(rumor)),
        address: writeAddress(writer, address, "rumor.address"),
        boot: writer.boot(boot, "rumor.boot"),
        incarnation: writer.integer(incarnation, "rumor.incarnation"),
        id: writer.text(rumor.id, BOUNDS.maxNameBytes, "rumor.id"),
        weight: writer.finite(rumor.weight, "rumor.weight"),
        metadata: typeof rumor.metadata === "string" && writeMetadata(writer, rumor.metadata),
      } satisfies Steps<Omit<Required<AliveRumor>, "kind">>);
      return;
    case "suspect":
      void ({
        kind: writer.u8(SUSPECT),
        address: writeAddress(writer, address, "rumor.address"),
        boot: writer.boot(boot, "rumor.boot"),
        incarnation: writer.integer(incarnation, "rumor.incarnation"),
        by: writer.boot(rumor.by, "rumor.by"),
      } satisfies Steps<SuspectRumor>);
      return;
    case "dead":
      void ({
        left: writer.u8(rumor.left ? LEFT : DEAD),
        address: writeAddress(writer, address, "rumor.address"),
        boot: writer.boot(boot, "rumor.boot"),
        incarnation: writer.integer(incarnation, "rumor.incarnation"),
      } satisfies Steps<Omit<DeadRumor, "kind">>);
      return;
  }
}

function metadataFlag({ metadata }: AliveRumor): number {
  if (metadata === undefined) return 0;
  return metadata === null ? METADATA_LEFT_OUT : WITH_METADATA;
}

function readRumor(reader: ByteReader): Rumor {
  const kind = reader.u8();
  const address = readAddress(reader);
  const subject = { address, boot: reader.boot(), incarnation: reader.integer() };
  const form = kind & ~RUMOR_ELIGIBLE;
  if (form === ALIVE || form === (ALIVE | WITH_METADATA) || form === (ALIVE | METADATA_LEFT_OUT)) {
    const id = reader.text(BOUNDS.maxNameBytes);
    const rumor: AliveRumor = { kind: "alive", ...subject, id, weight: reader.finite(), eligible: kind !== form };
    return form === ALIVE ? rumor : { ...rumor, metadata: form & WITH_METADATA ? readMetadata(reader) : null };
  }
  switch (kind) {
    case SUSPECT:
      return { kind: "suspect", ...subject, by: reader.boot() };
    case DEAD:
    case LEFT:
      return { kind: "dead", ...subject, left: kind === LEFT };
    default:
      reader.fail();
      return { kind: "dead", ...subject, left: false };
  }
}
