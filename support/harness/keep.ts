/**
 * Copies effects and decoded messages for later use, because the core and the codec reuse heartbeat objects.
 *
 * @module
 */

import type { Effect } from "../../src/core/effect.ts";
import type { Gossip, Message, Status } from "../../src/core/message/message.ts";
import type { RecordStatus } from "../../src/core/message/record.ts";

// Copy field by field. Generic copies are too slow for a path that runs millions of times.

/** Returns an effect that stays valid after the next step. */
export function keepEffect(effect: Effect): Effect {
  if (effect.kind === "round-trip") return { kind: "round-trip", ms: effect.ms };
  if (effect.kind !== "send") return effect;
  const { address, cookie, message } = effect;
  return { kind: "send", address, cookie, message: keepMessage(message) };
}

/** Returns a message that is safe to retain. Rumors, claims, votes and records are immutable and need no copy. */
export function keepMessage(message: Message): Message {
  if (message.kind === "ping") {
    const { status, request, answer, gossip } = message;
    return {
      ...message,
      status: keepStatus(status),
      request: request && { ...request },
      answer: answer && { ...answer },
      gossip: keepGossip(gossip),
      ...keepRecordStatus(message.witness),
    };
  }
  if (message.kind === "ack") {
    const { status, answer, gossip } = message;
    return {
      ...message,
      status: keepStatus(status),
      answer: answer && { ...answer },
      gossip: keepGossip(gossip),
      ...keepRecordStatus(message.witness),
    };
  }
  if (message.kind === "claims") {
    return { kind: "claims", request: { ...message.request }, ...keepRecordStatus(message.witness) };
  }
  if (message.kind === "votes") {
    return { kind: "votes", answer: { ...message.answer }, ...keepRecordStatus(message.witness) };
  }
  return message;
}

/** Copies the fields of a status, and no others. */
export function keepStatus(status: Status): Status {
  const { beat, incarnation, id, address, weight, eligible, idle, voting, highestTerm, leading, list } = status;
  const lead = leading === undefined ? undefined : { term: leading.term, remaining: leading.remaining };
  const { hasMetadata } = status;
  return {
    beat,
    incarnation,
    id,
    address,
    weight,
    eligible,
    idle,
    voting,
    highestTerm,
    leading: lead,
    list,
    hasMetadata,
  };
}

function keepRecordStatus(status: RecordStatus | undefined): { readonly witness: RecordStatus } | undefined {
  return status && { witness: { ...status } };
}

function keepGossip(gossip: Gossip | undefined): Gossip | undefined {
  if (gossip === undefined) return undefined;
  const { leaderHint, rumors } = gossip;
  if (leaderHint === undefined) return { leaderHint, rumors };
  const { boot, term, beat, remaining } = leaderHint;
  return { leaderHint: { boot, term, beat, remaining }, rumors };
}
