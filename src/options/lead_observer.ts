/**
 * Lets options carry code that acts on a member's lead in the default election. Unlike the application's work, it holds
 * up no hand-over, and its failure costs no lead.
 *
 * @module
 */

import type { Log } from "../base/log/events.ts";

/** A member, as its observer sees it. */
export interface ObservedMember {
  /** In ms. */
  readonly timeout: number;
  readonly log: Log;
  /** Returns the fencing token if the member leads at this very moment, or else `null`. */
  token(): number | null;
  /** Whether it knows of a leader. */
  knowsLeader(): boolean;
  /** Whether it has begun to close, and knows of no other member that is willing to lead. */
  isLastToLeave(): boolean;
}

/** Observes one member. Neither method throws. */
export interface LeadObserver {
  /** Called whenever the member's answers may have changed, which is often. */
  review(): void;
  /** Called once the member has closed or failed. */
  stop(): void;
}

/** Creates the observer of a member that has yet to join. */
export type ObserveLead = (member: ObservedMember) => LeadObserver;

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const LEAD_OBSERVER = Symbol.for("@polis/democracy/lead-observer");

/** Returns the options for a member that is observed. */
export function observedBy(observe: ObserveLead): object {
  return { [LEAD_OBSERVER]: observe };
}

/** Returns what {@linkcode observedBy} put into the options, if anything. */
export function observeLeadOf(options: object): ObserveLead | undefined {
  return Reflect.get(options, LEAD_OBSERVER);
}
