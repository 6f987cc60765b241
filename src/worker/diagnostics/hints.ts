/**
 * Hints at why a member is dropping its peers' datagrams.
 *
 * @module
 */

import type { MemberInfo } from "../../core/effect.ts";
import type { Message } from "../../core/message/message.ts";
import type { DropReason } from "../../ipc/counters.ts";
import { DROP_TEXTS } from "./drop_texts.ts";

/** Whether the reason has a hint, and so deserves a warning. */
export function hasHint(reason: DropReason): boolean {
  return DROP_TEXTS[reason]?.hint !== undefined;
}

/** The context of a dropped datagram. */
export interface DropContext {
  /** The `ip:port` that the datagram came from. */
  readonly source: string | undefined;
  /** The datagram's message, if it could be decoded. */
  readonly message: Message | undefined;
  /** This member. */
  readonly self: Named;
  /** The live peers. */
  readonly members: readonly MemberInfo[];
  /** The name of the sender's cluster, if it could be read from the datagram. */
  readonly cluster: string | undefined;
}

/** A member's id and address. */
export interface Named {
  readonly id: string;
  /** `ip:port`. */
  readonly source: string;
}

/** Returns a hint on what to check and on which member. */
export function hintOf(reason: DropReason, context: DropContext): string {
  const hint = DROP_TEXTS[reason]?.hint ?? reason;
  const [one, other] = reason === "duplicate-id" ? namesakes(context) : [];
  if (one !== undefined && other !== undefined) {
    const isSelf = other.source === context.self.source;
    const whose = isSelf ? `this member, at ${other.source}` : `the member at ${other.source}`;
    return `the member at ${one.source} has the "id" ${
      JSON.stringify(one.id)
    }, and so does ${whose}; it must be unique`;
  }
  if (reason === "other-cluster" && context.cluster !== undefined) {
    return `the process at ${context.source} belongs to the "cluster" ${JSON.stringify(context.cluster)}`;
  }
  return context.source === undefined ? hint : `${hint}; the last datagram of that kind came from ${context.source}`;
}

/** Finds two members with the same id, one of which sent the message or is mentioned in it. */
function namesakes({ source, message, self, members }: DropContext): [] | [Named, Named] {
  for (const named of namesIn(message, source)) {
    const other = [self, ...members].find(({ id, source }) => id === named.id && source !== named.source);
    if (other !== undefined) return [named, other];
  }
  return [];
}

function namesIn(message: Message | undefined, source: string | undefined): Named[] {
  const names: Named[] = [];
  if (message === undefined) return names;
  // Prefer the observed source address to the one that the sender claims.
  if ("status" in message) names.push({ id: message.status.id, source: source ?? message.status.address });
  const rumors = "rumors" in message ? message.rumors : "gossip" in message ? message.gossip?.rumors ?? [] : [];
  for (const rumor of rumors) if (rumor.kind === "alive") names.push({ id: rumor.id, source: rumor.address });
  return names;
}
