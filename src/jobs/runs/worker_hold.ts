/**
 * Tells the worker of a run, so that it can keep the job while this thread is blocked. See `src/worker/held_runs.ts`.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import type { ElectionHandle } from "../../host/election_handle.ts";
import type { JobRecord } from "../records/record.ts";
import type { RecordStore } from "../records/store.ts";

/** One run's hold, from the start of its work until its outcome is recorded. */
export class WorkerHold {
  readonly #handle: ElectionHandle;
  readonly #store: RecordStore;
  readonly #clock: Clock;
  #isHeld = false;
  /** The run's time limit, in monotonic ms. */
  #limitAt: number | undefined;
  /** The latest write, whether or not it is stored, if it has a lease. `period` is the ms between two renewals. */
  #leased: { readonly record: JobRecord; readonly period: number } | undefined;

  constructor(handle: ElectionHandle, store: RecordStore, clock: Clock) {
    this.#handle = handle;
    this.#store = store;
    this.#clock = clock;
  }

  /** Call it just before the work, whose limit is in ms. */
  begin(timeLimit: number | undefined): void {
    this.#isHeld = true;
    this.#limitAt = timeLimit === undefined ? undefined : this.#clock.now() + timeLimit;
    this.#tell();
  }

  /** Call it before each write of the run is sent. The worker renews only what that write would store. */
  noteWrite(record: JobRecord, period: number): void {
    this.#leased = record.lease && { record, period };
    if (this.#isHeld) this.#tell();
  }

  end(): void {
    if (this.#isHeld) this.#handle.holdRun(undefined);
    this.#isHeld = false;
  }

  #tell(): void {
    const leased = this.#leased;
    const write = leased && this.#store.renewalOf(leased.record);
    this.#handle.holdRun({
      timeLeft: this.#limitAt === undefined ? undefined : this.#limitAt - this.#clock.now(),
      renewal: write && { ...write, period: leased.period },
    });
  }
}
