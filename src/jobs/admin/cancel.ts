/**
 * An operator's cancel, which writes to the job's record and to its commands.
 *
 * It also withdraws a trigger whose run has not begun. That run would begin as soon as the cancelled one has ended,
 * even in a pause, and the operator would have no way to stop the job.
 *
 * @module
 */

import { withCancel } from "../records/cancel.ts";
import type { Caller, StoreClient } from "../records/client.ts";
import { type ControlChange, pendingTrigger, runIdOf } from "../records/commands.ts";
import { asCancelled, type Firing, runOf } from "../records/firing.ts";
import { formatJob, isRunning, isSameRun, jobKey, type JobRecord, parseJob, type RunInfo } from "../records/record.ts";
import { readRecord } from "./listing.ts";
import { OPERATOR } from "./operation.ts";
import { firingToCancel, replacedRun, showsRun } from "./refusals.ts";

/** The job whose run is cancelled. */
export interface CancelTarget {
  readonly client: StoreClient;
  readonly cluster: string;
  readonly name: string;
  readonly writer: Caller;
  /** In ms since the Unix epoch. */
  now(): number;
  /** Stores a change of the job's control, and logs it as `verb`. */
  command(verb: string, change: ControlChange): Promise<void>;
}

/** What a cancel has done. */
export interface Cancellation {
  readonly run: RunInfo;
  /** What has become of a trigger that was waiting. A member may have begun its run before it saw the cancel. */
  readonly trigger?: "withdrawn" | "begun";
}

/** Cancels the run in progress, or else the further attempts of a firing that waits. */
export async function cancelFiring(
  target: CancelTarget,
  meant: { readonly startedAt: number } | undefined,
): Promise<Cancellation> {
  const cancelledAt = target.now();
  let firing: Firing | undefined;
  // The next attempt may begin before any member reads a command, so a firing that waits is ended in its record.
  await changeRecord(target, (record) => {
    firing = firingToCancel(record, meant, firing);
    return firing.state === "waiting" ? withCancel(record!, firing.run, cancelledAt) : record;
  });
  const isInProgress = firing!.run.outcome === "running";
  const run = runOf(isInProgress ? firing! : asCancelled(firing!, cancelledAt));
  const trigger = isInProgress ? await stopRun(target, firing!.run) : await followCancelledWait(target);
  return { run, trigger: trigger === undefined ? undefined : await settleWithdrawal(target, trigger) };
}

/** Stores the command for a firing that its record shows as cancelled. Returns the trigger that it has removed. */
async function followCancelledWait({ client, cluster, name, now, command }: CancelTarget): Promise<number | undefined> {
  let hasTrigger = false;
  let removed: number | undefined;
  await command("cancel attempts", async (control) => {
    hasTrigger ||= control.trigger !== undefined;
    const isPending = control.trigger !== undefined &&
      pendingTrigger(control, await readRecord(client, cluster, name, OPERATOR)) !== undefined;
    if (isPending) removed = control.trigger;
    return { ...control, cancelledAt: now(), ...isPending && { trigger: undefined } };
  }).catch((error) => {
    // Without a trigger, the command only logs and dates the cancel, and makes the members read the record sooner.
    if (hasTrigger) throw error;
  });
  return removed;
}

/** Tells the runner to stop. Returns the trigger that the command has removed. */
async function stopRun(target: CancelTarget, run: RunInfo): Promise<number | undefined> {
  const { client, cluster, name, now, command } = target;
  const cancelled = runIdOf(run);
  let removed: number | undefined;
  await command("cancel", async (control) => {
    const isStored = control.cancelled === cancelled;
    if (isStored && control.trigger === undefined) return undefined;
    const record = await readRecord(client, cluster, name, OPERATOR);
    // The commands name only one cancelled run. If a later run has begun, this call must not overwrite its cancel.
    if (!isSameRun(run, record?.last ?? null)) {
      if (isStored) return undefined;
      throw replacedRun();
    }
    const isPending = pendingTrigger(control, record) !== undefined;
    if (isStored && !isPending) return undefined;
    if (isPending) removed = control.trigger;
    return { ...control, cancelled, cancelledAt: now(), ...isPending && { trigger: undefined } };
  });
  // The cancel is marked in the record only after the command is stored. A slow operator's swap can lose against every
  // renewal of the run's lease, but a runner that has read the command writes the mark itself.
  await changeRecord(target, (record) => {
    if (showsRun(record, run)) return withCancel(record!, run);
    throw replacedRun({ mayBeStored: removed !== undefined && removed !== record?.trigger });
  });
  return removed;
}

/**
 * Finds out whether the run of a removed trigger has begun, and keeps it from beginning later. A member that has read
 * the trigger may be about to claim it, also as it takes over a cancelled run. Any new text of the record makes that
 * claim fail, and the member then reads the commands again.
 */
async function settleWithdrawal(target: CancelTarget, trigger: number): Promise<Cancellation["trigger"]> {
  let hasBegun = false;
  await changeRecord(target, (record) => {
    hasBegun = record?.trigger === trigger;
    if (hasBegun || record === undefined || record.renewals === trigger) return record;
    // The claim of another run is such a text already.
    return isRunning(record) && !record.last!.isCancelled ? record : { ...record, renewals: trigger };
  });
  return hasBegun ? "begun" : "withdrawn";
}

/** Stores what `change` returns, unless that is its argument. It is called again after each conflicting write. */
async function changeRecord(
  { client, cluster, name, writer }: CancelTarget,
  change: (record: JobRecord | undefined) => JobRecord | undefined,
): Promise<void> {
  const key = jobKey(cluster, name);
  await client.update(key, (text) => {
    const record = text === undefined ? undefined : parseJob(text, key);
    const changed = change(record);
    return changed === record ? undefined : formatJob(changed!);
  }, writer);
}
