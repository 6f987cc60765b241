/**
 * An operator's cancel, which writes to the job's record and to its commands.
 *
 * It also withdraws a trigger whose run has not begun. That run would begin as soon as the cancelled one has ended, even
 * in a pause, and the operator would have no way to stop the job.
 *
 * @module
 */

import { withCancel } from "../records/cancel.ts";
import type { Caller, StoreClient } from "../records/client.ts";
import { type ControlChange, pendingTrigger, runIdOf } from "../records/commands.ts";
import { asCancelled, type Firing, runOf } from "../records/firing.ts";
import { formatJob, isSameRun, jobKey, parseJob, type RunInfo } from "../records/record.ts";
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
  readonly isTriggerWithdrawn: boolean;
}

/** Cancels the run in progress, or else the further attempts of a firing that waits. */
export async function cancelFiring(
  target: CancelTarget,
  meant: { readonly startedAt: number } | undefined,
): Promise<Cancellation> {
  const key = jobKey(target.cluster, target.name);
  const cancelledAt = target.now();
  let firing: Firing | undefined;
  // The next attempt may begin before any member reads a command, so a firing that waits is ended in its record.
  await target.client.update(key, (text) => {
    const record = text === undefined ? undefined : parseJob(text, key);
    firing = firingToCancel(record, meant, firing);
    return firing.state === "waiting" ? formatJob(withCancel(record!, firing.run, cancelledAt)) : undefined;
  }, target.writer);
  return firing!.run.outcome === "running"
    ? { run: runOf(firing!), isTriggerWithdrawn: await stopRun(target, firing!.run) }
    : { run: runOf(asCancelled(firing!, cancelledAt)), isTriggerWithdrawn: await followCancelledWait(target) };
}

/** Stores the command for a firing that its record shows as cancelled. Returns whether it has withdrawn a trigger. */
async function followCancelledWait({ client, cluster, name, now, command }: CancelTarget): Promise<boolean> {
  let hasTrigger = false;
  let withdraws = false;
  await command("cancel attempts", async (control) => {
    hasTrigger ||= control.trigger !== undefined;
    const isPending = control.trigger !== undefined &&
      pendingTrigger(control, await readRecord(client, cluster, name, OPERATOR)) !== undefined;
    withdraws ||= isPending;
    return { ...control, cancelledAt: now(), ...isPending && { trigger: undefined } };
  }).catch((error) => {
    // Without a trigger, the command only logs and dates the cancel, and makes the members read the record sooner.
    if (hasTrigger) throw error;
  });
  return withdraws;
}

/** Tells the runner to stop. Returns whether the command has withdrawn a trigger. */
async function stopRun({ client, cluster, name, writer, now, command }: CancelTarget, run: RunInfo): Promise<boolean> {
  const cancelled = runIdOf(run);
  let withdrawn: number | undefined;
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
    if (isPending) withdrawn = control.trigger;
    return { ...control, cancelled, cancelledAt: now(), ...isPending && { trigger: undefined } };
  });
  // The cancel is marked in the record only after the command is stored. A slow operator's swap can lose against every
  // renewal of the run's lease, but a runner that has read the command writes the mark itself.
  const key = jobKey(cluster, name);
  await client.update(key, (text) => {
    const record = text === undefined ? undefined : parseJob(text, key);
    // The run may have ended by itself, and a member may have claimed the triggered run before it saw the command.
    if (record?.trigger === withdrawn) withdrawn = undefined;
    if (!showsRun(record, run)) throw replacedRun({ mayBeStored: withdrawn !== undefined });
    const marked = withCancel(record!, run);
    return marked === record ? undefined : formatJob(marked);
  }, writer);
  return withdrawn !== undefined;
}
