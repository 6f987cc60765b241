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
import { explainFailure, type FenceHolder, setHolder } from "../holder.ts";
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
   * Stops the loop. The work's signal aborts, and the member resigns once the work has finished. Until the next call of
   * `lead` or `whileLeading`, the member leads only while no other member can.
   */
  readonly signal?: AbortSignal;
  /**
   * How long the member stays out of the election after a failure, in ms. The delay starts at about `first` and doubles
   * with each consecutive failure, up to `longest`. It is always at least two timeouts, so that another member can take
   * over. If the work has failed while the witness was unreachable, the delay ends when the witness is back, and the
   * next delay starts at `first` again.
   *
   * @default `{ first: 1000, longest: 60_000 }`
   */
  readonly backoff?: { readonly first?: number; readonly longest?: number };
}

/** What the work needs of the member's leadership in one election. */
export interface Office {
  /** The fencing token while the member leads, else `null`. */
  token(): number | null;
  /** The ms until the lease expires, unless it is renewed. */
  remaining(): number;
  /** Describes the leadership with this token to `fence()`, which guards the work's database transactions. */
  holder(token: number): FenceHolder;
  /** Whether the member has begun to give up the lead, so that no new work may begin. */
  isHandingOver?(): boolean;
  /** Resigns. If `aside` is set, the member does not lead again for that many ms. */
  giveAway(reason: "requested" | "failed", aside?: number): Promise<void>;
  /**
   * Called with true when the last call of `lead` or `whileLeading` was cancelled or its work is stuck, and with false
   * when there is a call again. An idle member would do nothing with the lead, so it leaves the lead to others.
   */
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
  /** Registers the work, so that hand-overs wait for it. Absent for a shard, which registers its handlers itself. */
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
  /** The token of the latest leadership, and when its `settle` delay ends, in monotonic ms. */
  #settles = { token: 0, at: Infinity };
  /** True between `begin` and `end`. The lease may run out earlier, so this is no proof of leadership. */
  #isInOffice = false;
  /** Set once the member closes or withdraws from the election. Every wait for the lead then throws it. */
  #withdrawal: ClosedError | undefined;
  /** The number of calls of `lead` and `whileLeading` that have not ended, without those whose work is stuck. */
  #calls = 0;
  /** When `pardon` was last called, in monotonic ms. */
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

  /**
   * Returns the ms until work may begin under the current lead. Returns Infinity if the member does not lead, is
   * handing over, or has to wait for `elected` before its `settle` delay starts.
   */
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

  /**
   * Runs `work` for every leadership until the member is closed or `signal` aborts. `onBegin` is called once the
   * arguments have passed their checks, and the function that it returns is called when the loop ends.
   */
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
        // Check again after the `await`: a hand-over may have begun meanwhile, and it would not wait for work that
        // starts now.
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

  /**
   * Wraps the work of `whileLeading` to notice when it is stuck, which means that it goes on long after its signal has
   * aborted. `whileLeading` cannot start the work for a new lead until the stuck work has ended, so meanwhile that call
   * does not count in `#calls`.
   */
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

  /**
   * Makes the backoff after the next failure start from its first delay. Called when the earlier failures happened
   * while the witness was unreachable, and so were probably not this member's fault.
   */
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

  /** Wakes everything that waits for the leadership to change, so that it checks the token again. */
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
      // The work was aborted because the lease ran out, but a late renewal has restored it. Start the work again.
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
      // Poll while no loss has been reported: a late renewal can restore an expired lease without any event.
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
