/**
 * Keeps the jobs of a blocked application thread. Blocked work, such as a call of `execSync`, cannot be told to stop, so
 * a successor would run beside it. A run rests on its job's lead, on a lease in the job's record, or on both. The worker
 * therefore keeps that lead through a stall, and has the witness's thread renew that lease, or write one if the lead is
 * about to end.
 *
 * A thread may never return, so a hold ends at the run's `timeLimit`, or else after `MAX_BLOCK`.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { LastWrite } from "../ipc/exit.ts";
import type { LeaseRenewal, RunCommand } from "../ipc/run_hold.ts";

/** How long one block may last before a run without a `timeLimit` loses its job. */
const MAX_BLOCK = 900_000;
/** How many of its own renewals the worker expects to find. It learns of none whether it was stored. */
const MAX_OWN_TEXTS = 4;

/** What the held runs need of the loop. */
export interface RunOwner {
  /** Returns the ms that are left of this member's lease in an election. */
  leadLeft(election: string): number;
  /** Gives writes to the witness's thread. */
  write(writes: readonly LastWrite[]): void;
}

/** Times are in monotonic ms. */
interface HeldRun {
  readonly limitAt: number | undefined;
  readonly renewal: LeaseRenewal | undefined;
  renewedAt: number;
  /** The texts of the worker's own renewals, latest first. */
  ownTexts: readonly string[];
}

/** One member's runs in progress. `blockedFor` is the ms since the application's thread last made progress. */
export class HeldRuns {
  readonly #runs = new Map<string, HeldRun>();
  readonly #clock: Clock;
  readonly #stallTimeout: number;
  readonly #owner: RunOwner;

  constructor(clock: Clock, stallTimeout: number, owner: RunOwner) {
    this.#owner = owner;
    this.#clock = clock;
    this.#stallTimeout = stallTimeout;
  }

  note({ election, hold }: RunCommand): void {
    if (hold === undefined) {
      this.#runs.delete(election);
      return;
    }
    const now = this.#clock.now();
    const limitAt = hold.timeLeft === undefined ? undefined : now + hold.timeLeft;
    // The thread may block again before its write has replaced the worker's last text.
    const { ownTexts = [], renewedAt = -Infinity } = this.#runs.get(election) ?? {};
    this.#runs.set(election, { limitAt, renewal: hold.renewal, renewedAt, ownTexts });
  }

  /** Returns the elections whose leads a stalled member keeps. */
  keptElections(blockedFor: number): string[] {
    return [...this.#runs].filter(([, run]) => this.#isHeld(run, blockedFor)).map(([election]) => election);
  }

  /** Sends the writes that are due, and that the application's thread has missed. */
  renew(blockedFor: number): void {
    const now = this.#clock.now();
    const writes: LastWrite[] = [];
    for (const [election, run] of this.#runs) {
      if (run.renewal === undefined || !this.#isHeld(run, blockedFor)) continue;
      const { key, expected, parts, period, lowLead } = run.renewal;
      const isNeeded = lowLead === undefined
        ? blockedFor >= period
        : run.ownTexts.length > 0 || this.#owner.leadLeft(election) <= lowLead;
      if (!isNeeded || now - run.renewedAt < period) continue;
      // The application's thread counts its renewals from 1. If it could repeat one of these texts, it would take that
      // text for its own write, and count its lease from too late.
      const next = parts.join(String(Math.floor(this.#clock.wall())));
      writes.push({ key, swaps: [...run.ownTexts, ...expected].map((text) => ({ expected: text, next })) });
      run.renewedAt = now;
      run.ownTexts = [next, ...run.ownTexts].slice(0, MAX_OWN_TEXTS);
    }
    if (writes.length > 0) this.#owner.write(writes);
  }

  #isHeld({ limitAt }: HeldRun, blockedFor: number): boolean {
    if (blockedFor <= this.#stallTimeout) return true;
    return limitAt === undefined ? blockedFor <= MAX_BLOCK : this.#clock.now() <= limitAt;
  }
}
