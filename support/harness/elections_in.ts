/**
 * Measures the work in a datagram.
 *
 * @module
 */

import type { Message } from "../../src/core/message/message.ts";

/** Returns the number of claims, votes or releases in a datagram that carries nothing else. */
export function electionsIn(message: Message): number {
  if (message.kind === "claims") return message.request.claims.length;
  if (message.kind === "votes") return message.answer.votes.length;
  return message.kind === "release" ? message.terms.length : 0;
}
