/**
 * Support is a voter's single promise to a process, renewed by each request. The votes granted to that process stay in
 * force exactly as long. This is CockroachDB's store liveness.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type { Boot, Refusal, Request } from "../message/message.ts";
import { mayVote } from "../voters/mod.ts";
import type { AcceptorState, Holder, LeaseState, Support } from "./state.ts";

/** The epoch of votes that were given before a restart. No support has it. */
const RESTORED_EPOCH = -1;

/**
 * Handles a request of the process `from`, and returns the support under which its claims are answered, or the reason
 * to refuse them all. Returns undefined for a request that is outdated or a duplicate.
 */
export function support(
  self: LeaseState,
  from: Boot,
  { sequence, part, lease }: Pick<Request, "sequence" | "part" | "lease">,
): Support | Refusal | undefined {
  const { now, config, voters } = self.context;
  if (self.hasLeft || !mayVote(voters)) return "not-a-voter";
  // While saves fail, not even the votes that are on disk are prolonged. This member says that it does not vote, and if
  // a list has dropped it, its peers stop counting it a timeout later. All its votes must have expired by then.
  if (self.durability?.isFailing === true) return "quarantined";
  // The lease would outlast this voter's promise, or its quarantine after a restart.
  if (lease > config.timeout) return "longer-lease";
  const known = supportOf(self, from);
  if (part >= LIMITS.requestParts || sequence < known.sequence) return undefined;
  const bit = 1 << part;
  if (sequence === known.sequence) {
    // A duplicate must not extend a promise.
    if ((known.parts & bit) !== 0 || now >= known.expiresAt) return undefined;
    known.parts |= bit;
    return known;
  }
  if (now >= known.expiresAt) known.epoch = nextEpoch(self);
  known.sequence = known.promisedBy = sequence;
  known.parts = bit;
  known.expiresAt = now + config.timeout;
  return known;
}

/** Ends the support, and with it all votes, of a process that has left. Its late requests are ignored. */
export function endSupport({ acceptor }: LeaseState, from: Boot): void {
  const known = acceptor.supports.get(from);
  if (known === undefined) return;
  known.sequence = Infinity;
  known.expiresAt = known.restoredUntil = -Infinity;
}

/**
 * Keeps the votes that the process `boot` got before this member's restart in force until `until`, and returns their
 * holder. They are never prolonged, because that process may have released them already. It claims again any vote that
 * it still wants.
 */
export function restoreSupport(self: LeaseState, boot: Boot, until: number): Holder {
  const known = supportOf(self, boot);
  known.restoredUntil = until;
  return holderOf(known, boot, RESTORED_EPOCH);
}

/** Returns the holder that all votes for the process share in this epoch. */
export function holderOf(known: Support, boot: Boot, epoch: number): Holder {
  if (known.holder?.epoch !== epoch) known.holder = { boot, epoch };
  return known.holder;
}

/** Returns when a holder's votes expire unless its support is renewed, or `-Infinity` if they are not in force. */
export function forceEnds({ acceptor, context: { now } }: LeaseState, holder: Holder | undefined): number {
  const known = holder && acceptor.supports.get(holder.boot);
  if (holder === undefined || known === undefined) return -Infinity;
  if (holder.epoch === RESTORED_EPOCH) return now < known.restoredUntil ? known.restoredUntil : -Infinity;
  return known.epoch === holder.epoch && now < known.expiresAt ? known.expiresAt : -Infinity;
}

/** Whether the election's latest vote is in force. */
export function isInForce(self: LeaseState, { holder }: AcceptorState): boolean {
  return forceEnds(self, holder) !== -Infinity;
}

/** Epochs follow the wall clock, so a machine restored to an earlier state does not reuse one. */
function nextEpoch({ acceptor, context: { wall } }: LeaseState): number {
  acceptor.epoch = Math.max(acceptor.epoch + 1, Math.min(Math.floor(wall), LIMITS.maxTerm));
  return acceptor.epoch;
}

function supportOf(self: LeaseState, from: Boot): Support {
  const { supports } = self.acceptor;
  let known = supports.get(from);
  if (known !== undefined) return known;
  makeRoom(self);
  known = {
    epoch: 0,
    sequence: 0,
    parts: 0,
    promisedBy: 0,
    expiresAt: -Infinity,
    restoredUntil: -Infinity,
    elections: 0,
    holder: undefined,
  };
  supports.set(from, known);
  return known;
}

/** When the table is full, evicts the oldest expired support of a process that is gone. */
function makeRoom({ acceptor: { supports }, observer, context: { now, config } }: LeaseState): void {
  if (supports.size < LIMITS.supports) return;
  for (const [boot, { expiresAt, restoredUntil }] of supports) {
    if (now < Math.max(expiresAt, restoredUntil) || observer.isAlive(boot) || boot === config.boot) continue;
    supports.delete(boot);
    return;
  }
}
