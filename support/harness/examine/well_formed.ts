/**
 * Validates outgoing messages field by field. No field may be missing or left over from a pooled object's previous use.
 *
 * @module
 */

import { LIMITS } from "../../../src/base/limits.ts";
import type {
  Ack,
  Answer,
  Claim,
  Gossip,
  Message,
  Ping,
  Release,
  Request,
  Status,
  TermId,
  Vote,
  VoterList,
} from "../../../src/core/message/message.ts";
import { parseMetadata } from "../../../src/core/message/metadata.ts";
import { lists, type RecordedSet, type RecordStatus, type WitnessRecord } from "../../../src/core/message/record.ts";

const REFUSALS: ReadonlySet<unknown> = new Set([
  ...[undefined, "quarantined", "held", "stale-term", "not-a-voter", "longer-lease", "future-term"],
  ...["forgotten", "too-many"],
]);

/** Returns the path of an invalid field, or undefined. */
export function malformed(message: Message): string | undefined {
  switch (message.kind) {
    case "ping":
      return ping(message) ?? recordStatus(message.witness);
    case "ack":
      return ack(message) ?? recordStatus(message.witness);
    case "release":
      return release(message);
    case "leave":
      return natural(message.nonce, "nonce");
    case "vouch":
      return message.age >= 0 ? boot(message.boot, "boot") : "age";
    case "claims":
      return ask(message.request) ?? recordStatus(message.witness);
    case "votes":
      return reply(message.answer) ?? recordStatus(message.witness);
    case "record":
      return message.record.sets.length === 0 ? "record.sets" : malformedRecord(message.record);
    case "list-request":
      return natural(message.known, "known");
    case "list":
      return natural(message.since, "since") ?? (message.since <= message.through ? undefined : "through") ??
        first(message.entries, ({ election, term }) => text(election, "election") ?? natural(term, "term"));
    default:
      return undefined;
  }
}

/** Returns the path of an invalid field of a record or a blank, or undefined. */
export function malformedRecord(
  { lineage, version, sets, notice, ended, floor, outage }: WitnessRecord,
): string | undefined {
  const isInOrder = sets.every(({ number }, place) => number <= version && number > (sets[place - 1]?.number ?? 0));
  if (!isInOrder || sets.length > LIMITS.recordedSets) return "record.sets";
  if (sets.length === 0 && !notice) return "record.notice";
  if (!ended.every((each) => lists(sets, each))) return "record.ended";
  if (!(outage > 0) || sets.some((set) => set.outage > outage)) return "record.outage";
  return boot(lineage, "record.lineage") ?? natural(version - 1, "record.version") ?? natural(floor, "record.floor") ??
    first(sets, recordedSet);
}

function recordedSet({ timeout, outage, voters }: RecordedSet): string | undefined {
  const addresses = new Set(voters.map(({ address }) => address));
  if (addresses.size !== voters.length || voters.length < 1 || voters.length > LIMITS.recordedVoters) {
    return "set.voters";
  }
  if (!(timeout > 0 && outage > 0)) return "set.timeout or set.outage";
  return first(voters, (voter) => boot(voter.boot, "voter.boot") ?? hash(voter.place, "voter.place"));
}

function recordStatus(status: RecordStatus | undefined): string | undefined {
  if (status === undefined) return undefined;
  if (!(status.age >= 0)) return "witness.age";
  return hash(status.lineage, "witness.lineage") ?? natural(status.version, "witness.version") ??
    natural(status.highestTerm, "witness.highestTerm") ?? hash(status.place, "witness.place") ??
    natural(status.machine, "witness.machine") ??
    flag(status.isLeaving, "witness.isLeaving") ?? flag(status.hasQuorum, "witness.hasQuorum") ??
    flag(status.acceptsFewer, "witness.acceptsFewer") ?? flag(status.followsPlatform, "witness.followsPlatform");
}

function ping({ nonce, hears, status, request, answer, gossip, voters }: Ping): string | undefined {
  return natural(nonce, "nonce") ?? flag(hears, "hears") ?? say(status) ?? ask(request) ?? reply(answer) ??
    spread(gossip) ?? list(voters);
}

function ack({ nonce, cookie, status, answer, gossip, voters, metadata }: Ack): string | undefined {
  if (metadata !== undefined && parseMetadata(metadata) === undefined) return "metadata";
  if (cookie !== "" && boot(cookie, "cookie") !== undefined) return "cookie";
  return natural(nonce, "nonce") ?? say(status) ?? reply(answer) ?? spread(gossip) ?? list(voters);
}

function release({ nonce, sequence, terms }: Release): string | undefined {
  return natural(nonce, "nonce") ?? natural(sequence, "sequence") ??
    first(terms, ({ term, election }) => natural(term, "term") ?? text(election, "election"));
}

function say(status: Status): string | undefined {
  const { leading } = status;
  if (leading !== undefined && !(leading.remaining >= 0)) return "leading.remaining";
  return natural(status.beat, "beat") ?? natural(status.incarnation, "incarnation") ??
    natural(status.highestTerm, "highestTerm") ?? natural(status.list, "list") ?? flag(status.eligible, "eligible") ??
    flag(status.idle, "idle") ?? flag(status.hasMetadata, "hasMetadata") ??
    flag(status.voting, "voting") ?? (Number.isFinite(status.weight) ? undefined : "weight") ??
    (leading === undefined ? undefined : natural(leading.term, "leading.term"));
}

function ask(request: Request | undefined): string | undefined {
  if (request === undefined) return undefined;
  return natural(request.sequence, "request.sequence") ?? natural(request.part, "request.part") ??
    (request.lease > 0 ? undefined : "request.lease") ?? flag(request.urgent, "request.urgent") ??
    first(request.claims, claim);
}

function claim({ election, term, succeeds, inOffice }: Claim): string | undefined {
  return natural(term, "claim.term") ?? text(election, "claim.election") ?? flag(inOffice, "claim.inOffice") ??
    termId(succeeds);
}

function first<Item>(items: readonly Item[], find: (item: Item) => string | undefined): string | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

function termId(id: TermId | undefined): string | undefined {
  return id && (natural(id.term, "claim.succeeds.term") ?? boot(id.boot, "claim.succeeds.boot"));
}

function reply(answer: Answer | undefined): string | undefined {
  if (answer === undefined) return undefined;
  return natural(answer.sequence, "answer.sequence") ?? natural(answer.epoch, "answer.epoch") ??
    first(answer.votes, given);
}

function given(vote: Vote): string | undefined {
  if (!REFUSALS.has(vote.refusal)) return "vote.refusal";
  if (vote.refusal === undefined && vote.limit !== 0) return "vote.limit";
  return natural(vote.term, "vote.term") ?? text(vote.election, "vote.election") ??
    (Number.isFinite(vote.limit) ? undefined : "vote.limit");
}

function spread(gossip: Gossip | undefined): string | undefined {
  if (gossip === undefined) return undefined;
  const { leaderHint, rumors } = gossip;
  if (!Array.isArray(rumors)) return "gossip.rumors";
  if (leaderHint === undefined) return undefined;
  if (!(leaderHint.remaining >= 0)) return "leaderHint.remaining";
  return boot(leaderHint.boot, "leaderHint.boot") ?? natural(leaderHint.term, "leaderHint.term") ??
    natural(leaderHint.beat, "leaderHint.beat");
}

function list(voters: VoterList | undefined): string | undefined {
  return voters === undefined || Array.isArray(voters.hashes) ? undefined : "voters";
}

function natural(value: number, name: string): string | undefined {
  return Number.isSafeInteger(value) && value >= 0 ? undefined : name;
}

function flag(value: boolean, name: string): string | undefined {
  return typeof value === "boolean" ? undefined : name;
}

function text(value: string, name: string): string | undefined {
  return typeof value === "string" ? undefined : name;
}

function hash(value: string, name: string): string | undefined {
  return value === "" ? undefined : boot(value, name);
}

function boot(value: string, name: string): string | undefined {
  return value.length === 16 ? undefined : name;
}
