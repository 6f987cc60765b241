/**
 * A run, as the fence sees it.
 *
 * @module
 */

import { errorsIn } from "../../base/error_code.ts";
import type { ElectionHandle } from "../../host/election_handle.ts";
import type { Firing, Holder, Identity } from "../../host/holder.ts";
import { lastFiring, resumableIn } from "../records/firing.ts";
import type { JobRecord } from "../records/record.ts";
import type { RunLease } from "./run_lease.ts";

/** The errors of `fence` that another transaction has caused. */
const FENCE_CONFLICTS = new WeakSet<object>();

/** Names a run to the fence, and takes its verdicts. */
export class RunHolder implements Holder {
  readonly identity: Identity;
  readonly election: string | undefined;
  readonly token: number;
  readonly claim: number;
  readonly firing?: Firing;
  readonly resumable: readonly Firing[];
  readonly removedAt?: number;
  /** Whether it was ever refused, or kept from its row. */
  wasHindered = false;
  /** Whether another attempt would be refused too. */
  isRefusedForGood = false;
  /** Whether its last `fence` timed out while another transaction created the table. That uses up no attempt. */
  hasAwaitedTable = false;
  readonly #handle: ElectionHandle;
  readonly #runLease: RunLease;
  /** The error of its last `fence`. */
  #conflict: unknown;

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
    if (runLease.promise() <= 0 || runLease.signal.aborted) return;
    // The abort comes first, because a run that is handed over uses up no attempt, and would repeat without end.
    runLease.abort(error);
    this.wasHindered = true;
    if (remedy === undefined) this.isRefusedForGood = true;
    else this.#handle.resignRefused(error, remedy);
  }

  setConflict(error?: unknown, awaitsTable: boolean = false): void {
    this.hasAwaitedTable = awaitsTable;
    this.#conflict = error;
    if (error === undefined) return;
    this.wasHindered = true;
    FENCE_CONFLICTS.add(Object(error));
  }

  /** Returns the conflict that the work has thrown, or that it has caught without fencing again. */
  conflictBehind(thrown: { readonly error: unknown } | undefined): unknown {
    if (thrown === undefined) return this.#conflict;
    return errorsIn(thrown.error).find((error) => FENCE_CONFLICTS.has(error));
  }
}
