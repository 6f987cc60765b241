/**
 * Runs application work while the member leads, either once or for every leadership.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import { Checks } from "../../base/checks.ts";
import type { Clock } from "../../base/clock.ts";
import type { ResignReason } from "../../core/effect.ts";
import { ClosedError } from "../../base/errors.ts";
import { BOUNDS, DEFAULTS } from "../../base/limits.ts";
import { explainFailure, type Holder, setHolder } from "../holder.ts";
import { StandAside } from "../stand_aside.ts";
import { type LeadContext, LeadTasks } from "./lead_tasks.ts";
import type { RunningWork } from "./running_work.ts";
import { watchForStuck } from "./stuck_work.ts";
import type { Log } from "../../base/log/events.ts";

const LEAD = new Checks("lead");

/**
 * A function that runs while this member leads.
 *
 * @param lead The fencing token and a signal that aborts when leadership is lost.
 * @returns The value that `lead()` resolves with.
 */
export type LeadWork<Result> = (lead: LeadContext) => Result | Promise<Result>;

/** Options for `whileLeading`. */
export interface WhileLeadingOptions {
  /**
   * Stops the loop. The work's signal aborts, and the member resigns once the work has finished. Until the next call it
   * then leads only while no other member can.
   */
  readonly signal?: AbortSignal;
  /**
   * How long the member stays out of the election after a failure, in ms. The delay starts at about `first` and doubles
   * with each consecutive failure, up to `longest`. It is always at least two timeouts, so that another member can take
   * over. If the work has failed while the witness was away, the delay ends when that returns, and starts anew.
   *
   * @default `{ first: 1000, longest: 60_000 }`
   */
  readonly backoff?: { readonly first?: number; readonly longest?: number };
}

/** Access to the member's leadership. */
export interface Office {
  /** The token while it leads, else `null`. */
  token(): number | null;
  /** The ms until the lease expires, unless it is renewed. */
  remaining(): number;
  /** Describes the leadership with this token for the fence. */
  holder(token: number): Holder;
  /** Whether the lead is on its way out, so that no work may begin. */
  isHandingOver?(): boolean;
  /** Resigns. If `aside` is set, the member does not lead again for that many ms. */
  giveAway(reason: "requested" | "failed", aside?: number): Promise<void>;
  /** Tells whether all of the work is cancelled or stuck, so that a lead here would be idle. */
  setIdle?(isIdle: boolean): void;
}

/** The context shared by a member's tasks. */
export interface WorkContext {
  /** Aborts with a reason when the member closes or fails. */
  readonly over: AbortSignal;
  readonly clock: Clock;
  /** Minimum time between lease checks, in ms. */
  readonly period: number;
  /** Delay between winning an election and starting work, in ms. */
  readonly settle?: number;
  /** How long aborted work may take to end, in ms. */
  readonly patience?: number;
  /** Runs the work so that hand-overs wait for it. A shard does that for each of its handlers. */
  readonly running?: Pick<RunningWork, "run">;
  readonly log: Log;
}

/** Runs a member's leader-only work. */
export class Work {
  readonly #office: Office;
  readonly #context: WorkContext;
  readonly #tasks: LeadTasks;
  /** Callbacks that wait for leadership to begin or end. */
  readonly #waiting = new Set<() => void>();
  /** When the settle delay ends for this token. */
  #settles = { token: 0, at: Infinity };
  /** Whether the last report said that the member leads. */
  #isInOffice = false;
  #withdrawal: ClosedError | undefined;
  /** Calls of `lead` and `whileLeading` that have not ended. */
  #calls = 0;
  #pardonedAt = -Infinity;

  constructor(office: Office, context: WorkContext) {
    this.#office = office;
    this.#context = context;
    this.#tasks = new LeadTasks(context.clock);
  }

  /** Whether any work has begun and not returned. */
  get isRunning(): boolean {
    return this.#tasks.size > 0;
  }

  /** Returns the ms until work may begin under the current lead, or Infinity if that takes news. */
  opensIn(): number {
    const token = this.#openToken();
    return token === null ? Infinity : Math.max(0, this.#settlesIn(token));
  }

  /** Waits for leadership and runs `work` once. If it throws, resigns before rejecting. */
  async lead<Result>(work: LeadWork<Result>, { signal }: { readonly signal?: AbortSignal } = {}): Promise<Result> {
    LEAD.callable("work", work);
    let token: number | undefined;
    let isCancelled = false;
    this.#enter();
    try {
      do token = await this.#elected(signal); while (this.#openToken() !== token);
      return await this.#run(work, token, signal);
    } catch (error) {
      isCancelled = token !== undefined && signal?.aborted === true;
      if (token !== undefined) await this.#giveAway(token, isCancelled ? "requested" : "failed");
      throw error;
    } finally {
      this.#leave(isCancelled);
    }
  }

  /** Runs `work` for every leadership until the member is closed or `signal` aborts. `onBegin` returns what to call then. */
  async whileLeading(
    work: LeadWork<unknown>,
    options: WhileLeadingOptions = {},
    onBegin?: () => () => void,
  ): Promise<void> {
    LEAD.callable("work", work);
    const { signal } = options;
    const standAside = readBackoff(this.#context.clock, options.backoff);
    const { over } = this.#context;
    this.#enter();
    const onEnd = onBegin?.();
    try {
      for (;;) {
        const token = await this.#elected(signal);
        // A hand-over may have begun since, and would not wait for this work.
        if (this.#openToken() === token) await this.#serve(work, token, standAside, signal);
      }
    } catch {
      if (over.aborted && !(over.reason instanceof ClosedError)) throw over.reason;
    } finally {
      this.#leave(signal?.aborted === true);
      onEnd?.();
    }
  }

  /** Returns the token if work may begin under it. */
  #openToken(): number | null {
    return this.#office.isHandingOver?.() === true ? null : this.#office.token();
  }

  /** A loop whose work outlives its lead cannot serve the next one, so it does not count as a call meanwhile. */
  #watchingEnd(work: LeadWork<unknown>, stop: AbortSignal | undefined): LeadWork<unknown> {
    const { clock, over, running, period, patience = 0 } = this.#context;
    if (running === undefined) return work;
    return (lead) =>
      watchForStuck(() => work(lead), {
        signal: lead.signal,
        over,
        clock,
        grace: () => stop?.aborted === true ? undefined : Math.max(patience, period),
        onStuck: () => this.#leave(true),
        onUnstuck: () => this.#enter(),
      });
  }

  #enter(): void {
    this.#calls += 1;
    this.#office.setIdle?.(false);
  }

  #leave(leavesIdle: boolean): void {
    if (--this.#calls === 0 && leavesIdle) this.#office.setIdle?.(true);
  }

  /** Called when the member becomes leader. */
  begin(token: number): void {
    const { settle = 0 } = this.#context;
    if (settle > 0) this.#settles = { token, at: this.#context.clock.now() + settle };
    this.#isInOffice = true;
    this.wake();
  }

  /** Lets the failures so far lengthen no later backoff. */
  pardon(): void {
    this.#pardonedAt = this.#context.clock.now();
  }

  /** Ends all waits for leadership with this error, now and later. */
  withdraw(error: ClosedError): void {
    this.#withdrawal = error;
    this.wake();
  }

  /** Aborts all work, except the work that runs under the token `spared`. */
  end(reason: ResignReason, spared?: number): void {
    this.#isInOffice = false;
    this.#tasks.end(reason, spared);
    this.wake();
  }

  /** Returns the ms until work may begin under this token, or Infinity if `elected` has not been emitted yet. */
  #settlesIn(token: number): number {
    const { settle = 0 } = this.#context;
    if (settle === 0) return 0;
    return this.#settles.token === token ? this.#settles.at - this.#context.clock.now() : Infinity;
  }

  /** Makes all waits look at the leadership again. */
  wake(): void {
    for (const wake of [...this.#waiting]) wake();
  }

  /** Runs `work` for one leadership. Returns when the leadership ends or the work fails. */
  async #serve(
    work: LeadWork<unknown>,
    token: number,
    standAside: StandAside,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const startedAt = this.#context.clock.now();
    let hasExpired = false;
    try {
      await this.#run(this.#watchingEnd(work, signal), token, signal, () => hasExpired = true);
      standAside.reset();
    } catch (error) {
      // Aborted work may throw, which is not a failure.
      if (!hasExpired && this.#office.token() === token && signal?.aborted !== true) {
        const hasRunLong = this.#context.clock.now() - startedAt >= standAside.longest;
        if (hasRunLong || this.#pardonedAt > standAside.failedAt) standAside.reset();
        const ms = standAside.fail();
        this.#context.log(
          "warn",
          "work-failed",
          `The work of the leader (token ${token}) failed; this member stands aside for ${ms} ms`,
          { token, err: error },
        );
        return await this.#office.giveAway("failed", ms);
      }
    }
    while (this.#office.token() === token && !this.#context.over.aborted) {
      if (signal?.aborted === true) return await this.#giveAway(token, "requested");
      // The work stopped because the lease seemed to have expired, but a renewal arrived afterwards.
      if (hasExpired) return;
      await this.#change(signal);
    }
  }

  #run<Result>(
    work: LeadWork<Result>,
    token: number,
    signal: AbortSignal | undefined,
    onExpiry?: () => void,
  ): Promise<Result> {
    const holds = (): boolean => {
      if (this.#office.token() === token) return true;
      onExpiry?.();
      return false;
    };
    const { running, period } = this.#context;
    const awaited: LeadWork<Result> = (lead) => {
      const holder = this.#office.holder(token);
      setHolder(lead.signal, holder);
      const result = running === undefined ? work(lead) : running.run(() => work(lead));
      if (result instanceof Promise) result.catch((error) => explainFailure(holder, error)).catch(() => {});
      return result;
    };
    const wait = (): number => Math.max(period, this.#office.remaining());
    return this.#tasks.run(awaited, token, { signal, holds, wait });
  }

  async #giveAway(token: number, reason: "requested" | "failed"): Promise<void> {
    if (this.#office.token() === token) await this.#office.giveAway(reason);
  }

  /** Resolves with the token as soon as this member leads. */
  async #elected(signal: AbortSignal | undefined): Promise<number> {
    for (;;) {
      if (this.#withdrawal !== undefined) throw this.#withdrawal;
      this.#context.over.throwIfAborted();
      signal?.throwIfAborted();
      const token = this.#openToken();
      // A lease that seems over may be renewed at the last moment, and no report says so.
      const nextLook = this.#isInOffice ? this.#context.period : Infinity;
      const wait = token === null ? nextLook : this.#settlesIn(token);
      if (token !== null && wait <= 0) return token;
      const cancel = wait === Infinity ? undefined : this.#context.clock.after(wait, () => this.wake());
      await this.#change(signal);
      cancel?.();
    }
  }

  /** Resolves when leadership begins or ends, the member stops, or `signal` aborts. */
  #change(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const callOffs: (() => void)[] = [];
      const wake = (): void => {
        this.#waiting.delete(wake);
        for (const callOff of callOffs) callOff();
        resolve();
      };
      this.#waiting.add(wake);
      callOffs.push(onAbort(this.#context.over, wake));
      if (signal !== undefined) callOffs.push(onAbort(signal, wake));
    });
  }
}

function readBackoff(clock: Clock, { first, longest }: NonNullable<WhileLeadingOptions["backoff"]> = {}): StandAside {
  const most = checkWait("backoff.longest", longest ?? Math.max(DEFAULTS.longestBackoff, first ?? 0));
  const least = checkWait("backoff.first", first ?? Math.min(DEFAULTS.firstBackoff, most));
  if (least <= most) return new StandAside(least, most, clock);
  throw LEAD.outOfRange("backoff.first", `at most "backoff.longest" (${most})`, least);
}

function checkWait(name: string, value: unknown): number {
  if (typeof value !== "number") throw LEAD.notNumber(name, "a number of ms", value);
  if (value > 0 && value <= BOUNDS.maxBackoff) return value;
  throw LEAD.outOfRange(name, `above 0 and at most ${BOUNDS.maxBackoff} ms`, value);
}
