/**
 * The interface shared by `Democracy` and named elections.
 *
 * @module
 */

import type { LeaderInfo } from "../core/effect.ts";
import type { LifecycleHandler } from "../host/events/events.ts";
import type { ElectionEvents } from "../host/election_handle.ts";
import type { ViewHandle } from "../ipc/view_handle.ts";
import type { WhileLeadingOptions } from "../host/work/leading_options.ts";
import type { LeadWork } from "../host/work/work.ts";

/**
 * An election in which this process is a candidate. {@linkcode Democracy} itself is the default election, and
 * `democracy.election(name)` returns others.
 *
 * @example A function that needs only an election
 * ```ts
 * import type { Election } from "@polis/democracy";
 *
 * async function sendInvoices(election: Election): Promise<void> {
 *   await election.lead(({ token }) => console.log(`sends invoices under token ${token}`));
 * }
 * ```
 */
export interface Election {
  /** This member's id. */
  readonly id: string;
  /**
   * The fencing token while this member leads, otherwise `null`. It increases with every leadership in this election.
   */
  readonly token: number | null;
  /**
   * Checks the lease against the clock, synchronously.
   *
   * @returns `true` if this member leads at this instant.
   */
  isLeader(): boolean;
  /**
   * Returns the time until the lease expires unless it is renewed.
   *
   * @returns The remaining time in ms, or 0 if this member is not the leader.
   */
  remaining(): number;
  /**
   * Shares this election with the application's own threads; see {@linkcode Democracy.share}.
   *
   * @returns A handle for `attach` of `@polis/democracy/view`.
   */
  share(): ViewHandle;
  /**
   * Returns the current leader as seen by this member.
   *
   * @returns The leader, or `null` if none is known.
   */
  leader(): LeaderInfo | null;
  /**
   * Waits until this member leads, then runs `work` once in this process.
   *
   * @param work Receives the fencing token and a signal that aborts when leadership is lost.
   * @param options `signal` cancels the wait and aborts the signal passed to `work`.
   * @returns The result of `work`.
   * @throws {TypeError} If an option is unknown.
   * @throws {ClosedError} If the member's close has begun before it leads.
   */
  lead<Result>(work: LeadWork<Result>, options?: { readonly signal?: AbortSignal }): Promise<Result>;
  /**
   * Runs `work` each time this member becomes leader.
   *
   * @param work Receives the fencing token and a signal that aborts when leadership is lost. It may return its
   *   clean-up.
   * @param options `signal` stops the loop. `backoff` sets the delay after a failure.
   * @returns A promise that resolves once `work` has finished, after `signal` has aborted or a close has begun. The
   *   close is still under way then, so await `close()` before you end your store's client or the process.
   * @throws {TypeError | RangeError} If `work` is invalid, or an option is invalid or unknown.
   * @throws {WorkerError} If the local election worker fails permanently.
   */
  whileLeading(work: LeadWork<unknown>, options?: WhileLeadingOptions): Promise<void>;
  /**
   * Hands leadership to a peer, or to the member named by `to`. Peers with work go first, and rank decides among
   * equals.
   *
   * @param options `to` is the id of the next leader.
   * @returns A promise that resolves once the peers have been notified.
   * @throws {HandOverError} If `to` is this member, is unknown or cannot lead now, even if this member does not lead.
   */
  resign(options?: { readonly to?: string }): Promise<void>;
  /**
   * Adds an event handler.
   *
   * @param name The event name.
   * @param handler Called for each event.
   * @returns This object, for chaining.
   */
  on<Name extends keyof ElectionEvents>(name: Name, handler: LifecycleHandler<Name>): this;
  /**
   * Adds a one-time event handler.
   *
   * @param name The event name.
   * @param handler Called for the next event only.
   * @returns This object, for chaining.
   */
  once<Name extends keyof ElectionEvents>(name: Name, handler: LifecycleHandler<Name>): this;
  /**
   * Removes an event handler.
   *
   * @param name The event name.
   * @param handler The handler passed to `on` or `once`.
   * @returns This object, for chaining.
   */
  off<Name extends keyof ElectionEvents>(name: Name, handler: LifecycleHandler<Name>): this;
}
