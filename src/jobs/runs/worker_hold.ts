/**
 * Tells the worker of a run, so that it can keep the job while this thread is blocked. See `src/worker/held_runs.ts`.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import type { ElectionHandle } from "../../host/election_handle.ts";
import type { LeaseRenewal, RenewalPace } from "../../ipc/run_hold.ts";

/** How the worker is to follow the run's latest write. */
type Renewing = RenewalPace & { readonly renewal: LeaseRenewal | undefined };

/** One run's hold, from the start of its work until its outcome is recorded. */
export class WorkerHold {
  readonly #handle: ElectionHandle;
  readonly #clock: Clock;
  #isHeld = false;
  /** The run's time limit, in monotonic ms. */
  #limitAt: number | undefined;
  #renewing: Renewing | undefined;

  constructor(handle: ElectionHandle, clock: Clock) {
    this.#handle = handle;
    this.#clock = clock;
  }

  /** Call it just before the work, whose limit is in ms. */
  begin(timeLimit: number | undefined): void {
    this.#isHeld = true;
    this.#limitAt = timeLimit === undefined ? undefined : this.#clock.now() + timeLimit;
    this.#tell();
  }

  /** Call it before each write of the run is sent. */
  noteWrite(renewing: Renewing): void {
    this.#renewing = renewing;
    if (this.#isHeld) this.#tell();
  }

  end(): void {
    if (this.#isHeld) this.#handle.holdRun(undefined);
    this.#isHeld = false;
  }

  #tell(): void {
    const timeLeft = this.#limitAt === undefined ? undefined : this.#limitAt - this.#clock.now();
    this.#handle.holdRun({ ...this.#renewing!, timeLeft });
  }
}
