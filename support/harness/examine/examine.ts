/**
 * Checks a member's step: its messages are well formed, it retains no borrowed objects, and its resulting state is
 * valid.
 *
 * @module
 */

import { checkInvariants } from "./invariants.ts";
import { keepEffect } from "../keep.ts";
import { spoilPool, spoilReceived, spoilTold } from "./spoil.ts";
import { malformed } from "./well_formed.ts";
import { checkRecordStatus, checkRequest } from "./witness_invariants.ts";
import type { Effect } from "../../../src/core/effect.ts";
import { candidacyIn } from "../../../src/core/election/state.ts";
import type { Input } from "../../../src/core/input.ts";
import { stateIn } from "../../../src/core/lease/acceptor.ts";
import { isInForce } from "../../../src/core/lease/support.ts";
import { votes } from "../../../src/core/membership/state.ts";
import { DEFAULT_ELECTION, type Status } from "../../../src/core/message/message.ts";
import type { MemberState } from "../../../src/core/state.ts";
import { expect } from "../../../src/core/util/invariant.ts";

/** Runs and checks a step. Returns effects that are safe to retain, or throws a `BrokenInvariant`. */
export function takeStep<State>(
  step: (state: State, input: Input) => readonly Effect[],
  state: State,
  input: Input,
  thoroughly = true,
): Effect[] {
  const effects: Effect[] = [];
  for (const effect of step(state, input)) {
    const kept = keepEffect(effect);
    // Detects effects that share an object.
    spoilTold(effect);
    effects.push(kept);
  }
  // A message that must not be mutated is frozen instead of poisoned.
  if (input.kind === "packet" && !Object.isFrozen(input.message)) spoilReceived(input.message);
  // Mutants have the same state shape as the real core.
  const member = state as unknown as MemberState;
  if (thoroughly) {
    checkEffects(member, effects);
    checkInvariants(member);
  }
  spoilPool(member.context.pool);
  return effects;
}

function checkEffects(state: MemberState, effects: readonly Effect[]): void {
  for (const effect of effects) {
    if (effect.kind === "witness") checkRequest(state, effect);
    if (effect.kind !== "send") continue;
    const { message } = effect;
    const field = malformed(message);
    expect(field === undefined, `a ${message.kind} has a valid ${field}`);
    checkRecordStatus(state, message);
    if (message.kind !== "ping" && message.kind !== "ack") continue;
    checkStatus(state, message.status);
    if (message.kind === "ack" || message.request === undefined) continue;
    const { sequence, claims } = message.request;
    const candidacy = candidacyIn(state.election);
    expect(state.context.voters.set.isVoter(effect.address), "only voters are asked for their votes");
    expect(sequence <= state.lease.proposer.sequence, "each request has a unique sequence number");
    for (const { term } of claims) {
      expect(candidacy === undefined || term <= candidacy.term, "a claim matches the candidacy");
    }
  }
}

/** Checks that a sent status matches the member's state at the end of the step. */
function checkStatus(
  { beat, membership, lease, election, context: { config, now } }: MemberState,
  status: Status,
): void {
  const candidacy = candidacyIn(election);
  expect(status.beat === beat && status.incarnation === membership.incarnation, "each status has its own beat");
  expect(status.id === config.id && status.address === config.address, "a status identifies its sender");
  expect(status.weight === config.weight, "a status has the member's weight");
  expect(status.highestTerm === lease.terms.seen, "a status reports the highest term");
  const isVoting = (votes(membership) || config.witness !== undefined) && now >= lease.acceptor.quarantineUntil &&
    lease.durability?.isFailing !== true;
  expect(status.voting === isVoting, "a status reports whether the member votes");
  expect(
    status.leading?.term === (candidacy?.elected ? candidacy.term : undefined),
    "a status reports the current leadership",
  );
  const isBound = candidacy !== undefined || isInForce(lease, stateIn(lease, DEFAULT_ELECTION));
  expect(!(status.idle && isBound), "a member with a candidacy, a lead or a promise is not idle");
  if (candidacy?.elected && status.leading !== undefined) {
    expect(status.leading.remaining <= candidacy.lease!.deadline - now, "a status never overstates the lease");
  }
}
