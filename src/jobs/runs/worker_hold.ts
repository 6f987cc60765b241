/**
 * Tells the worker of a run, so that it can keep the job while this thread is blocked. See `src/worker/held_runs.ts`.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import type { ElectionHandle } from "../../host/election_handle.ts";
import type { LeaseRenewal } from "../../ipc/run_hold.ts";
import type { JobRecord, StoredLease } from "../records/record.ts";
import type { RecordStore } from "../records/store.ts";

/** A write of the run, and how the worker is to follow it. */
interface Write extends Pick<LeaseRenewal, "period" | "lowLead"> {
  readonly record: JobRecord;
  /** The lease that the worker writes. It protects the run no less than the one in `record`, if that has any. */
  readonly lease: StoredLease;
}

/** One run's hold, from the start of its work until its outcome is recorded. */
export class WorkerHold {
  readonly #handle: ElectionHandle;
  readonly #store: RecordStore;
  readonly #clock: Clock;
  #isHeld = false;
  /** The run's time limit, in monotonic ms. */
  #limitAt: number | undefined;
  /** The latest write, whether or not it is stored. */
  #write: Write | undefined;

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

  /** Call it before each write of the run is sent. */
  noteWrite(write: Write): void {
    this.#write = write;
    if (this.#isHeld) this.#tell();
  }

  end(): void {
    if (this.#isHeld) this.#handle.holdRun(undefined);
    this.#isHeld = false;
  }

  #tell(): void {
    const { record, lease, period, lowLead } = this.#write!;
    const texts = this.#store.renewalOf(record, lease);
    this.#handle.holdRun({
      timeLeft: this.#limitAt === undefined ? undefined : this.#limitAt - this.#clock.now(),
      renewal: texts && { ...texts, period, lowLead },
    });
  }
}
