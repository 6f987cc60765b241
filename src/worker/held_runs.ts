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
import type { LeaseRenewal, RunCommand, RunHold } from "../ipc/run_hold.ts";

/** How long one block may last before a run without a `timeLimit` loses its job. */
const MAX_BLOCK = 900_000;

/** What the held runs need of the loop. */
export interface RunOwner {
  /** Returns the ms that are left of this member's lease in an election. */
  leadLeft(election: string): number;
  /** Gives a renewal to the witness's thread. */
  renew(renewal: LeaseRenewal): void;
}

/** Times are in monotonic ms. */
interface HeldRun extends RunHold {
  readonly limitAt: number | undefined;
  /** When the worker last sent a renewal since the application's thread has written the record, if it has. */
  renewedAt?: number;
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
    const limitAt = hold.timeLeft === undefined ? undefined : this.#clock.now() + hold.timeLeft;
    this.#runs.set(election, { ...hold, limitAt });
  }

  /** Call it when the member ends. A thread that exits looks blocked, and a renewal would spoil its last write. */
  clear(): void {
    this.#runs.clear();
  }

  /** Returns the elections whose leads a stalled member keeps. */
  keptElections(blockedFor: number): string[] {
    return [...this.#runs].filter(([, run]) => this.#isHeld(run, blockedFor)).map(([election]) => election);
  }

  /** Sends the renewals that are due, and that the application's thread has missed. */
  renew(blockedFor: number): void {
    const now = this.#clock.now();
    for (const [election, run] of this.#runs) {
      const { renewal, period, lowLead, renewedAt } = run;
      const isFirstDue = lowLead === undefined ? blockedFor >= period : this.#owner.leadLeft(election) <= lowLead;
      const isDue = renewedAt === undefined ? isFirstDue : now - renewedAt >= period;
      if (renewal === undefined || !isDue || !this.#isHeld(run, blockedFor)) continue;
      run.renewedAt = now;
      this.#owner.renew(renewal);
    }
  }

  #isHeld({ limitAt }: HeldRun, blockedFor: number): boolean {
    if (blockedFor <= this.#stallTimeout) return true;
    return limitAt === undefined ? blockedFor <= MAX_BLOCK : this.#clock.now() <= limitAt;
  }
}
