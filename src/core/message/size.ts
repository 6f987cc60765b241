/**
 * Upper bounds on the encoded size of message parts. The core uses them to fill a datagram without encoding it.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type {
  AliveRumor,
  Claim,
  DeadRumor,
  ListEntry,
  ReleasedTerm,
  Rumor,
  SuspectRumor,
  TermId,
  VoterList,
} from "./message.ts";
import type { RecordStatus } from "./record.ts";

/**
 * The most bytes that each field takes. With `satisfies Sizes<Part>`, a new field compiles only once it is measured.
 */
export type Sizes<Part> = { readonly [Name in keyof Part]: number };

/** Adds up the sizes of all fields. */
export function total(sizes: Readonly<Record<string, number>>): number {
  return Object.values(sizes).reduce((sum, size) => sum + size, 0);
}

/** Bytes of a boot or a cookie. */
export const BOOT_BYTES = 8;
/** Bytes of a safe integer. */
export const INTEGER_BYTES = 7;
/** Bytes of a floating-point number. */
export const DOUBLE_BYTES = 8;
/** Bytes of a machine's hash. */
export const MACHINE_BYTES = 4;
const IPV4_BYTES = 7;
const IPV6_BYTES = 19;

// In the sizes below, a text counts only its length byte, and callers add the text itself. A flag that shares another
// field's byte counts 0.
const RUMOR_HEAD = { kind: 1, address: IPV4_BYTES, boot: BOOT_BYTES, incarnation: INTEGER_BYTES };
const BYTES_BY_RUMOR: Readonly<Record<Rumor["kind"], number>> = {
  alive: total({ ...RUMOR_HEAD, id: 1, weight: DOUBLE_BYTES, eligible: 0 } satisfies Sizes<AliveRumor>),
  suspect: total({ ...RUMOR_HEAD, by: BOOT_BYTES } satisfies Sizes<SuspectRumor>),
  dead: total({ ...RUMOR_HEAD, left: 0 } satisfies Sizes<DeadRumor>),
};
const TERM_ID_BYTES = total({ boot: BOOT_BYTES, term: INTEGER_BYTES } satisfies Sizes<TermId>);

/** Bytes of the shortest rumor. */
export const MIN_RUMOR_BYTES: number = Math.min(...Object.values(BYTES_BY_RUMOR));

/** Bytes of a claim, without the name of its election. */
export const CLAIM_BYTES: number = total(
  { election: 1, term: INTEGER_BYTES, inOffice: 1, succeeds: TERM_ID_BYTES } satisfies Sizes<Claim>,
);

/** Bytes of a released term, without the name of its election. */
export const RELEASE_BYTES: number = total(
  { election: 1, term: INTEGER_BYTES, successor: BOOT_BYTES, unanswered: 1 } satisfies Sizes<ReleasedTerm>,
);

/** Bytes of an election list entry, without the name of its election. An entry that shows a loop has one more. */
export const ENTRY_BYTES: number = total({ election: 1, stands: 1, term: INTEGER_BYTES } satisfies Sizes<ListEntry>);

/** Bytes of the longest voter list. */
export const VOTERS_BYTES: number = total(
  { listsReceiver: 1, isMany: 0, hashes: 1 + 4 * LIMITS.toldVoters } satisfies Sizes<VoterList>,
);

/** Bytes of the status that a member with a witness adds to its messages. */
export const RECORD_STATUS_BYTES: number = total(
  {
    lineage: BOOT_BYTES,
    version: INTEGER_BYTES,
    age: 4,
    highestTerm: INTEGER_BYTES,
    place: BOOT_BYTES,
    machine: MACHINE_BYTES,
    isLeaving: 1,
    hasQuorum: 0,
    acceptsFewer: 0,
    followsPlatform: 0,
  } satisfies Sizes<RecordStatus>,
);

/** Bytes of a rumor. */
export function bytesOf(rumor: Rumor): number {
  const fixed = BYTES_BY_RUMOR[rumor.kind] + (rumor.address.startsWith("[") ? IPV6_BYTES - IPV4_BYTES : 0);
  return rumor.kind === "alive" ? fixed + textBytes(rumor.id) + metadataBytes(rumor.metadata) : fixed;
}

/** The size of metadata in bytes, including its two-byte length prefix. */
export function metadataBytes(metadata: AliveRumor["metadata"]): number {
  return typeof metadata === "string" ? 2 + textBytes(metadata) : 0;
}

const NON_ASCII = /[\u0080-\uffff]/;

/** The bytes of a text in UTF-8. */
export function textBytes(text: string): number {
  // The count must be exact, because the longest id only just fits in the smallest datagram.
  if (!NON_ASCII.test(text)) return text.length;
  let bytes = 0;
  for (const character of text) {
    const point = character.codePointAt(0)!;
    bytes += point <= 0x7f ? 1 : point <= 0x7ff ? 2 : point <= 0xffff ? 3 : 4;
  }
  return bytes;
}
