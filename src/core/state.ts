/**
 * A member's full state: its parts, their shared context, and the scheduling that drives them.
 *
 * @module
 */

import { type Context, createContext } from "./context.ts";
import { noteAbort, takeOffice } from "./election/candidacy.ts";
import { createElection, type ElectionState } from "./election/state.ts";
import { noteVote } from "./election/wasted_votes.ts";
import { fact } from "./fact.ts";
import type { Instant, MemberConfig } from "./input.ts";
import { createLeaseState, type LeaseState, loadState } from "./lease/mod.ts";
import { createMembership, type Membership } from "./membership/state.ts";
import type { Boot, Cookie } from "./message/message.ts";
import { createWitness, type WitnessState } from "./witness/state.ts";

/** The progress of announcing that this member is leaving. */
export interface Departure {
  /** The leave messages that have not been acknowledged, by the recipient's address. */
  readonly pending: Map<string, { readonly boot: Boot; readonly cookie: Cookie; readonly nonce: number }>;
  /** When the member stops repeating its leave messages. */
  readonly until: number;
  /** Until this time the member waits for the witness to record its end. */
  readonly recordsUntil: number;
  /** Whether none of this member's votes was in force when it began to leave. */
  readonly idle: boolean;
  /** When the next leave messages or the next review are due. `-Infinity` before the first messages. */
  nextTry: number;
  /** Whether the effect `closed` has been emitted. */
  done: boolean;
}

/** The state of a member that is shutting down. */
export interface Closing {
  readonly since: number;
  /** Until when its peers may need this member, as of the last review. Infinity while they need its vote. */
  waitsUntil: number;
  /** The latest time until which the member stays if its peers need its vote. */
  staysUntil: number;
  /** Undefined until the member starts announcing its leave. */
  departure: Departure | undefined;
}

/** The whole state of one member. Times are monotonic ms. */
export interface MemberState {
  readonly context: Context;
  readonly membership: Membership;
  readonly lease: LeaseState;
  readonly election: ElectionState;
  readonly witness: WitnessState | undefined;
  /** The sequence number of the last status that this member sent. */
  beat: number;
  closing: Closing | undefined;
  /**
   * Whether this boot must be replaced, because the clock has jumped or the witness's record lists the boot as ended.
   * See `reboot.ts`.
   */
  isBootSpent: boolean;
  nextHeartbeat: number;
  /** When the last round of pings or retries was sent. */
  lastRound: number;
  /** The deadline for the next tick. */
  dueAt: number;
}

/** Creates a newly started member. It knows no peers, and an earlier process at its address may have given votes. */
export function createMember(config: MemberConfig, at: Instant): MemberState {
  const context = createContext(fact(config), at);
  const membership = createMembership(context);
  const lease = createLeaseState(fact(context), {
    isAlive: (boot) => membership.byBoot.has(boot),
    voted: (name, replaced) => noteVote(election, name, replaced),
    won: (candidacy) => takeOffice(election, candidacy),
    ended: (candidacy, cause) => noteAbort(election, candidacy, cause),
  });
  const election: ElectionState = createElection(membership, lease);
  if (config.storage !== undefined) loadState(lease, fact(config.storage));
  return {
    context,
    membership,
    lease,
    election,
    witness: context.voters.recorded && createWitness(election, context.voters.recorded),
    beat: 0,
    closing: undefined,
    isBootSpent: false,
    nextHeartbeat: at.now,
    lastRound: -Infinity,
    dueAt: at.now,
  };
}
