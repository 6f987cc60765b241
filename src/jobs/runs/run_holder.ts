/**
 * A run, as the fence sees it.
 *
 * @module
 */

import { errorsIn } from "../../base/error_code.ts";
import type { ElectionHandle } from "../../host/election_handle.ts";
import type { FailedFence, FenceHolder, FiringId, Identity } from "../../host/holder.ts";
import { lastFiring, resumableIn } from "../records/firing.ts";
import { type JobRecord, recordedError } from "../records/record.ts";
import type { Loss, WorkEnding } from "../rules/endings.ts";
import type { RunLease } from "./run_lease.ts";

/** The errors of `fence` that another transaction has caused. */
const FENCE_CONFLICTS = new WeakSet<object>();

/** Names a run to the fence, and takes its verdicts. */
export class RunHolder implements FenceHolder {
  readonly identity: Identity;
  readonly election: string | undefined;
  readonly token: number;
  readonly claim: number;
  readonly firing?: FiringId;
  readonly resumable: readonly FiringId[];
  evicted?: readonly FiringId[];
  readonly removedAt?: number;
  failedFence?: FailedFence;
  /** What the fence has done to the run, which decides how an abort counts. */
  lossAtAbort: Exclude<Loss, "store away"> = "aborted";
  readonly #handle: ElectionHandle;
  readonly #runLease: RunLease;
  /** The error of the run's last `fence`, if another transaction has caused it. */
  #conflict: unknown;
  /** A run that has had the row is probably in its own way, and every repetition would be too. */
  #hasHadRow = false;

  /** `record` is the one that has claimed the run. */
  constructor(handle: ElectionHandle, runLease: RunLease, record: JobRecord, claim: number) {
    const { run: { at, token }, isTriggered } = lastFiring(record)!;
    this.#handle = handle;
    this.#runLease = runLease;
    this.identity = handle.identity;
    this.election = handle.election;
    this.token = token;
    this.claim = claim;
    this.resumable = resumableIn(record);
    if (at === null) this.removedAt = record.removedAt;
    else this.firing = { at, isTriggered };
  }

  hasLease(): boolean {
    return this.#runLease.remaining() > 0;
  }

  onRefused(error: Error, remedy?: string): void {
    const runLease = this.#runLease;
    if (runLease.remainingForWork() <= 0 || runLease.signal.aborted) return;
    // The abort comes first, because a run that is handed over uses up no attempt, and would repeat without end.
    runLease.abort(error);
    this.lossAtAbort = remedy === undefined ? "refused for good" : "hindered";
    if (remedy !== undefined) this.#handle.resignRefused(error, remedy);
  }

  setConflict(error?: unknown, awaitsTable: boolean = false): void {
    this.#conflict = error;
    if (error === undefined) this.#hasHadRow = true;
    else FENCE_CONFLICTS.add(Object(error));
    if (this.lossAtAbort === "refused for good") return;
    if (awaitsTable) this.lossAtAbort = "awaited table";
    else if (error !== undefined || this.lossAtAbort === "awaited table") this.lossAtAbort = "hindered";
  }

  /** Returns the run's ending if the work has thrown a conflict of the fence, or has caught one without fencing again. */
  blockBehind(thrown: { readonly error: unknown } | undefined): WorkEnding | undefined {
    const cause = thrown ? errorsIn(thrown.error).find((error) => FENCE_CONFLICTS.has(error)) : this.#conflict;
    if (cause === undefined) return undefined;
    const error = recordedError(`another transaction was in the way of its fence: ${recordedError(cause)}`);
    if (this.lossAtAbort === "awaited table") return { kind: "awaited table", error };
    if (this.#hasHadRow || this.failedFence === undefined) return { kind: "hindered", error };
    return { kind: "blocked", error, lockLimit: this.failedFence.lockLimit };
  }

  /**
   * Returns the ms for which the row can stay locked, if the run's last `fence` has failed behind another transaction.
   * The work's error cannot show that: each driver words its time limit differently, and a failed ROLLBACK replaces it.
   */
  lockLimit(): number | undefined {
    return this.failedFence?.hasMetRival && !this.#hasHadRow ? this.failedFence.lockLimit : undefined;
  }
}
