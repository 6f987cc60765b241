/**
 * Lets options carry an observer: code of this library that reacts when the member gains or loses leadership of the
 * default election. `kubernetes()` uses one to point a Service at the leader. Unlike the application's work, an
 * observer never delays a hand-over, and the member does not resign if the observer fails.
 *
 * @module
 */

import type { Log } from "../base/log/events.ts";

/** A member, as its observer sees it. */
export interface ObservedMember {
  /** The member's option `timeout`, in ms. */
  readonly timeout: number;
  readonly log: Log;
  /** Returns the fencing token if the member leads at this very moment, or else `null`. */
  token(): number | null;
  /** Whether the member knows of a current leader. */
  knowsLeader(): boolean;
  /** Whether the member has begun to close, and knows of no other member that is willing to lead. */
  isLastToLeave(): boolean;
  /** Sets whether the member leads the default election only while no other member can. */
  setObstacle(hasObstacle: boolean): void;
}

/** Observes one member. Neither method throws. */
export interface LeadObserver {
  /** Called whenever a method of {@linkcode ObservedMember} may return something new. Calls are frequent. */
  review(): void;
  /** Called once the member has closed or failed. */
  stop(): void;
}

/** Creates the observer of a member that has yet to join. */
export type ObserveLead = (member: ObservedMember) => LeadObserver;
