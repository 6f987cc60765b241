/**
 * Runs application work while the member leads, either once or for every leadership.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { Backoff } from "../base/backoff.ts";
import type { Clock } from "../base/clock.ts";
import type { ResignReason } from "../core/effect.ts";
import { ClosedError, describe } from "../errors.ts";
import { BOUNDS, DEFAULTS } from "../limits.ts";
import { type LeadContext, LeadTasks } from "./lead_tasks.ts";

/**
 * A function that runs while this member leads.
 *
 * @param lead The fencing token and a signal that aborts when leadership is lost.
 * @returns The value that `lead()` resolves with.
 */
export type LeadWork<Result> = (lead: LeadContext) => Result | Promise<Result>;

/** Options for `whileLeading`. */
export interface WhileLeadingOptions {
  /** Stops the loop. The work's signal aborts, and the member resigns once the work has finished. */
  readonly signal?: AbortSignal;
  /**
   * How long the member stays out of the election after a failure, in ms. The delay starts at about `first` and doubles
   * with each consecutive failure, up to `longest`. It is always at least two timeouts, so that another member can take
   * over.
   *
   * @default `{ first: 1000, longest: 60_000 }`
   */
  readonly backoff?: { readonly first?: number; readonly longest?: number };
}

/** Access to the member's leadership. */
export interface Office {
  /** The token while it leads, else `null`. */
  token(): number | null;
  /** Resigns. If `aside` is set, the member does not lead again for that many ms. */
  giveAway(reason: "requested" | "failed", aside?: number): Promise<void>;
}

/** The context shared by a member's tasks. */
export interface WorkContext {
  /** Aborts with a reason when the member closes or fails. */
  readonly over: AbortSignal;
  readonly clock: Clock;
  /** Time between lease checks, in ms. */
  readonly period: number;
  /** Delay between winning an election and starting work, in ms. */
  readonly settle?: number;
  /** Logs a failure that will be retried. */
  warn(message: string, error: unknown): void;
}

/** The backoff after failed work, in ms. */
interface StandAside {
  readonly waits: Backoff;
  readonly longest: number;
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

  constructor(office: Office, context: WorkContext) {
    this.#office = office;
    this.#context = context;
    this.#tasks = new LeadTasks(context.clock);
  }

  /** Waits for leadership and runs `work` once. If it throws, resigns before rejecting. */
  async lead<Result>(work: LeadWork<Result>, { signal }: { readonly signal?: AbortSignal } = {}): Promise<Result> {
    checkWork("Cannot lead", work);
    const token = await this.#elected(signal);
    try {
      return await this.#run(work, token, signal);
    } catch (error) {
      await this.#giveAway(token, signal?.aborted === true ? "requested" : "failed");
      throw error;
    }
  }

  /** Runs `work` for every leadership until the member is closed or `signal` aborts. */
  async whileLeading(work: LeadWork<unknown>, options: WhileLeadingOptions = {}): Promise<void> {
    checkWork("Cannot lead", work);
    const { signal } = options;
    const standAside = readBackoff(this.#context.clock, options.backoff);
    const { over } = this.#context;
    for (;;) {
      let token: number;
      try {
        token = await this.#elected(signal);
      } catch {
        if (over.aborted && !(over.reason instanceof ClosedError)) throw over.reason;
        return;
      }
      await this.#serve(work, token, standAside, signal);
    }
  }

  /** Called when the member becomes leader. */
  begin(token: number): void {
    const { settle = 0 } = this.#context;
    if (settle > 0) this.#settles = { token, at: this.#context.clock.now() + settle };
    this.#isInOffice = true;
    this.#wake();
  }

  /** Ends all waits for leadership with this error, now and later. */
  withdraw(error: ClosedError): void {
    this.#withdrawal = error;
    this.#wake();
  }

  /** Aborts all work, except the work that runs under the token `spared`. */
  end(reason: ResignReason, spared?: number): void {
    this.#isInOffice = false;
    this.#tasks.end(reason, spared);
    this.#wake();
  }

  /** Returns the ms until work may begin under this token, or Infinity if `elected` has not been emitted yet. */
  #settlesIn(token: number): number {
    const { settle = 0 } = this.#context;
    if (settle === 0) return 0;
    return this.#settles.token === token ? this.#settles.at - this.#context.clock.now() : Infinity;
  }

  #wake(): void {
    for (const wake of [...this.#waiting]) wake();
  }

  /** Runs `work` for one leadership. Returns when the leadership ends or the work fails. */
  async #serve(
    work: LeadWork<unknown>,
    token: number,
    { waits, longest }: StandAside,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const startedAt = this.#context.clock.now();
    let hasLapsed = false;
    try {
      await this.#run(work, token, signal, () => hasLapsed = true);
      waits.reset();
    } catch (error) {
      // Aborted work may throw, which is not a failure.
      if (!hasLapsed && this.#office.token() === token && signal?.aborted !== true) {
        // Reset the backoff after a long successful run.
        if (this.#context.clock.now() - startedAt >= longest) waits.reset();
        const ms = Math.ceil(waits.next());
        this.#context.warn(
          `The work of the leader (token ${token}) failed; this member stands aside for ${ms} ms`,
          error,
        );
        return await this.#office.giveAway("failed", ms);
      }
    }
    while (this.#office.token() === token && !this.#context.over.aborted) {
      if (signal?.aborted === true) return await this.#giveAway(token, "requested");
      // The work stopped because the lease seemed to have expired, but a renewal arrived afterwards.
      if (hasLapsed) return;
      await this.#change(signal);
    }
  }

  #run<Result>(
    work: LeadWork<Result>,
    token: number,
    signal: AbortSignal | undefined,
    onLapse?: () => void,
  ): Promise<Result> {
    const holds = (): boolean => {
      if (this.#office.token() === token) return true;
      onLapse?.();
      return false;
    };
    return this.#tasks.run(work, token, { signal, holds, period: this.#context.period });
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
      const token = this.#office.token();
      // A lease that seems over may be renewed at the last moment, and no report says so.
      const nextLook = this.#isInOffice ? this.#context.period : Infinity;
      const wait = token === null ? nextLook : this.#settlesIn(token);
      if (token !== null && wait <= 0) return token;
      const cancel = wait === Infinity ? undefined : this.#context.clock.after(wait, () => this.#wake());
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

function checkWork(action: string, work: unknown): void {
  if (typeof work !== "function") throw new TypeError(`${action}: "work" must be a function, got ${describe(work)}`);
}

function readBackoff(clock: Clock, { first, longest }: NonNullable<WhileLeadingOptions["backoff"]> = {}): StandAside {
  const most = checkWait("longest", longest ?? Math.max(DEFAULTS.longestBackoff, first ?? 0));
  const least = checkWait("first", first ?? Math.min(DEFAULTS.firstBackoff, most));
  if (least <= most) return { waits: new Backoff(least, most, clock), longest: most };
  throw new RangeError(`Cannot lead: "backoff.first" must be at most "backoff.longest" (${most}), got ${least}`);
}

function checkWait(name: string, value: unknown): number {
  if (typeof value !== "number") {
    throw new TypeError(`Cannot lead: "backoff.${name}" must be a number of ms, got ${describe(value)}`);
  }
  if (value > 0 && value <= BOUNDS.maxBackoff) return value;
  throw new RangeError(
    `Cannot lead: "backoff.${name}" must be above 0 and at most ${BOUNDS.maxBackoff} ms, got ${value}`,
  );
}
