/**
 * The wire format of election data. A candidate or leader sends a _request_ with one _claim_ for each election in which
 * it wants a vote. A voter returns an _answer_ with one vote for each claim. Both can travel inside pings and acks. A
 * _release_ lists the terms that its sender gives up.
 *
 * `exact` makes a reader refuse flags that it does not know (see `flags.ts`).
 *
 * @module
 */

import { newAnswer, newRequest, NO_CLAIMS, NO_VOTES } from "../core/message/blank.ts";
import {
  type Answer,
  type Claim,
  DEFAULT_ELECTION,
  type ElectionName,
  type Refusal,
  type ReleasedTerm,
  type Request,
  type TermId,
  type Vote,
} from "../core/message/message.ts";
import { CLAIM_BYTES, INTEGER_BYTES, type Sizes, total } from "../core/message/size.ts";
import { BOUNDS, LIMITS } from "../base/limits.ts";
import { type ByteReader, type ByteWriter, DURATION_BYTES, MICROSECONDS } from "./bytes.ts";
import type { Steps } from "./fields.ts";
import { readFlags } from "./flags.ts";

/** The reasons for which a voter refuses a claim, indexed by their code on the wire. Code 0 means a granted vote. */
const REFUSALS: readonly (Refusal | undefined)[] = [
  undefined,
  "quarantined",
  "held",
  "stale-term",
  "not-a-voter",
  "longer-lease",
  "future-term",
  "forgotten",
  "too-many",
];
/**
 * The refusals whose vote also has the field `limit`, which is the voter's bound on the term or on the lease that the
 * claim did not meet.
 */
const LIMITED: ReadonlySet<Refusal | undefined> = new Set<Refusal>([
  "stale-term",
  "longer-lease",
  "future-term",
  "forgotten",
]);

/** The only flag of a request. It holds the field `urgent`, which asks the voter to answer at once. */
const URGENT = 1;
/**
 * The flags of a claim. The first says that the sender already holds a lease for the term. The second says that the
 * field `succeeds` follows: the term whose holder has named the sender as its successor.
 */
const IN_OFFICE = 1;
const SUCCEEDS = 2;
/**
 * The only flag of a released term. In the default election it means `unanswered`: the candidate gave up because no
 * quorum answered. In a named election it means `chosen`: the application picked the successor.
 */
const RELEASE_FLAG = 1;

/** Every decoded request and answer is read into these two objects, so that decoding creates no garbage. */
const request = newRequest();
const answer = newAnswer();

/** Maximum size of a vote in the default election. */
const VOTE_BYTES = total(
  { election: 1, term: INTEGER_BYTES, refusal: 1, limit: INTEGER_BYTES } satisfies Sizes<Vote>,
);
/** Maximum size of a request with one claim in the default election. */
export const REQUEST_BYTES: number = total(
  {
    sequence: INTEGER_BYTES,
    part: 1,
    lease: DURATION_BYTES,
    urgent: 1,
    claims: 1 + CLAIM_BYTES,
  } satisfies Sizes<Request>,
);
/** Maximum size of an answer with one vote in the default election. */
export const ANSWER_BYTES: number = total(
  { sequence: INTEGER_BYTES, epoch: INTEGER_BYTES, votes: 1 + VOTE_BYTES } satisfies Sizes<Answer>,
);
export function writeRequest(writer: ByteWriter, { sequence, part, lease, urgent, claims }: Request): void {
  void ({
    sequence: writer.integer(sequence, "request.sequence"),
    part: writer.u8(part),
    // Round up, so that the voter never takes the requested lease for shorter than it is.
    lease: writer.microseconds(Math.ceil(lease * MICROSECONDS), "request.lease"),
    urgent: writer.u8(urgent ? URGENT : 0),
    claims: writeCount(writer, claims, "request.claims"),
  } satisfies Steps<Request>);
  for (const claim of claims) writeClaim(writer, claim);
}

/** Writes the length of a list with one item per election. */
export function writeCount(writer: ByteWriter, { length }: readonly unknown[], name: string): void {
  const most = LIMITS.electionsPerMessage;
  if (length > most) throw new RangeError(`Cannot encode "${name}": must be ${most} at most, got ${length}`);
  writer.u8(length);
}

function writeClaim(writer: ByteWriter, { election, term, succeeds, inOffice }: Claim): void {
  let flags = 0;
  void ({
    election: writeElection(writer, election),
    term: writer.integer(term, "claim.term"),
    inOffice: flags |= inOffice ? IN_OFFICE : 0,
    succeeds: writeSucceeds(writer, flags, succeeds),
  } satisfies Steps<Claim>);
}

function writeSucceeds(writer: ByteWriter, flags: number, id: TermId | undefined): void {
  writer.u8(flags | (id === undefined ? 0 : SUCCEEDS));
  if (id === undefined) return;
  void ({
    boot: writer.boot(id.boot, "claim.succeeds.boot"),
    term: writer.integer(id.term, "claim.succeeds.term"),
  } satisfies Steps<TermId>);
}

export function writeAnswer(writer: ByteWriter, { sequence, epoch, votes }: Answer): void {
  void ({
    sequence: writer.integer(sequence, "answer.sequence"),
    epoch: writer.integer(epoch, "answer.epoch"),
    votes: writeCount(writer, votes, "answer.votes"),
  } satisfies Steps<Answer>);
  for (const vote of votes) writeVote(writer, vote);
}

/** Writes an election's name, which is empty for the default election. */
export function writeElection(writer: ByteWriter, election: ElectionName): void {
  if (election === DEFAULT_ELECTION) writer.u8(0);
  else writer.text(election, BOUNDS.maxElectionBytes, "election");
}

function writeVote(writer: ByteWriter, { election, term, refusal, limit }: Vote): void {
  void ({
    election: writeElection(writer, election),
    term: writer.integer(term, "vote.term"),
    refusal: writer.u8(REFUSALS.indexOf(refusal)),
    limit: LIMITED.has(refusal) && writer.integer(Math.max(0, Math.floor(limit)), "vote.limit"),
  } satisfies Steps<Vote>);
}

/** Writes the terms of a release. */
export function writeTerms(writer: ByteWriter, terms: readonly ReleasedTerm[]): void {
  writeCount(writer, terms, "terms");
  for (const { election, term, successor, unanswered, chosen } of terms) {
    void ({
      election: writeElection(writer, election),
      term: writer.integer(term, "term"),
      successor: writer.boot(successor ?? "", "successor"),
      unanswered: writer.u8((election === DEFAULT_ELECTION ? unanswered : chosen) ? RELEASE_FLAG : 0),
    } satisfies Steps<Omit<ReleasedTerm, "chosen">>);
  }
}

/** Reads the terms of a release. */
export function readTerms(reader: ByteReader, exact: boolean): readonly ReleasedTerm[] {
  return readList<ReleasedTerm>(reader, [], () => readTerm(reader, exact));
}

function readTerm(reader: ByteReader, exact: boolean): ReleasedTerm {
  const election = readElection(reader);
  const term = reader.integer();
  const successor = reader.bootOrNone() || undefined;
  const isSet = (readFlags(reader, RELEASE_FLAG, exact) & RELEASE_FLAG) !== 0;
  if (isSet && election !== DEFAULT_ELECTION) return { election, term, successor, unanswered: false, chosen: true };
  return { election, term, successor, unanswered: isSet };
}

/** Reads a request, into the same object each time. */
export function readRequest(reader: ByteReader, exact: boolean): Request {
  void ({
    sequence: request.sequence = reader.integer(),
    part: request.part = reader.u8(),
    lease: request.lease = reader.u32() / MICROSECONDS,
    urgent: request.urgent = (readFlags(reader, URGENT, exact) & URGENT) !== 0,
    claims: request.claims = readList(reader, NO_CLAIMS, () => readClaim(reader, exact)),
  } satisfies Request);
  return request;
}

/**
 * Reads a count and that many items, one for each election. Returns `none` if the count is 0. The items are new
 * objects, unlike a request or an answer, because lists are rare and the receiver keeps the items.
 */
export function readList<Item>(reader: ByteReader, none: readonly Item[], read: () => Item): readonly Item[] {
  const count = reader.u8();
  if (count === 0) return none;
  if (count > LIMITS.electionsPerMessage) reader.fail();
  const items: Item[] = [];
  while (items.length < count && !reader.failed) items.push(read());
  return items;
}

function readClaim(reader: ByteReader, exact: boolean): Claim {
  const election = readElection(reader);
  const term = reader.integer();
  const flags = readFlags(reader, IN_OFFICE | SUCCEEDS, exact);
  const succeeds: TermId | undefined = flags & SUCCEEDS ? { boot: reader.boot(), term: reader.integer() } : undefined;
  return { election, term, succeeds, inOffice: (flags & IN_OFFICE) !== 0 };
}

/** Reads an answer, into the same object each time. */
export function readAnswer(reader: ByteReader): Answer {
  void ({
    sequence: answer.sequence = reader.integer(),
    epoch: answer.epoch = reader.integer(),
    votes: answer.votes = readList(reader, NO_VOTES, () => readVote(reader)),
  } satisfies Answer);
  return answer;
}

/** Reads an election's name, which is empty for the default election. */
export function readElection(reader: ByteReader): ElectionName {
  if (reader.peek() !== 0) return reader.text(BOUNDS.maxElectionBytes);
  reader.u8();
  return DEFAULT_ELECTION;
}

function readVote(reader: ByteReader): Vote {
  const election = readElection(reader);
  const term = reader.integer();
  const refusal = readRefusal(reader);
  return { election, term, refusal, limit: LIMITED.has(refusal) ? reader.integer() : 0 };
}

function readRefusal(reader: ByteReader): Refusal | undefined {
  const code = reader.u8();
  if (code >= REFUSALS.length) reader.fail();
  return REFUSALS[code];
}
