/**
 * Hands over all of a member's leads when it closes or turns ineligible. Each lead is kept until the work under it has
 * ended.
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import { endsWithin } from "../base/waits.ts";
import type { ClosedError } from "../base/errors.ts";
import { awaitable, type ElectionHandle, type HandleOwner } from "./election_handle.ts";

/** Returns the names of the handles' elections. "" is the default election. */
function namesOf(handles: readonly ElectionHandle[]): string[] {
  return handles.map(({ election }) => election ?? "");
}

/** Returns the names of the elections whose leads must be kept until their work has ended. */
function keptBy(handles: readonly ElectionHandle[]): string[] {
  return namesOf(handles.filter(({ hasWork }) => hasWork));
}

/**
 * Sends an update to the loop, and resolves once it is in force. If the update makes the member ineligible, the loop
 * hands over all leads except those in `keep`.
 */
type ApplyUpdate = (keep: readonly string[]) => Promise<unknown>;

/** Applies an update of a running member, and hands over the leads of `handles`. */
export function giveAllAway(handles: readonly ElectionHandle[], owner: HandleOwner, apply: ApplyUpdate): Promise<void> {
  const steps = [apply(keptBy(handles)), ...handles.map((handle) => handle.giveAway({ aside: 0 }))];
  return awaitable(handles, owner, Promise.all(steps).then(() => {}));
}

/**
 * Applies an update of a closing member, and waits until the close has handed over the leads of `handles`. Work that
 * makes the call does not wait. The close may be waiting for a job, and the work would outlast its own `patience`.
 */
export async function leaveToClose(
  handles: readonly ElectionHandle[],
  { over }: HandleOwner,
  apply: ApplyUpdate,
  isCalledByWork: boolean,
): Promise<void> {
  await apply(namesOf(handles));
  if (handles.length > 0 && !isCalledByWork) await new Promise<void>((resolve) => onAbort(over, resolve));
}

/** What closing needs if there is work to wait for. */
export interface Closing {
  /** Tells the loop to stop being a candidate, and to hand over all leads except those in `keep`. */
  stepDown(keep: readonly string[]): void;
  /** Creates the error for the calls of `lead` that are still waiting for the lead. */
  error(): ClosedError;
}

/**
 * Winds all work down, because the member closes. If some work has not ended yet, returns a promise for its end, until
 * which the member has to stay in the cluster.
 */
export function quitAll(
  handles: readonly ElectionHandle[],
  owner: HandleOwner,
  closing: Closing,
): Promise<void> | undefined {
  const ending = new Map<ElectionHandle, Promise<void>>();
  for (const handle of handles) {
    const ended = handle.quit("closed");
    if (ended !== undefined) ending.set(handle, ended);
  }
  if (ending.size === 0) return undefined;
  closing.stepDown(keptBy([...ending.keys()]));
  const error = closing.error();
  for (const { work } of handles) work.withdraw(error);
  return releaseEach(ending, owner);
}

/**
 * Releases each lead once its work has ended. When the member leaves, one message releases all of its named leads,
 * which is cheaper than a resignation for each. So a named lead waits up to one `period` for the rest of the work, and
 * is released by itself only if that takes longer, or if it has a named successor.
 */
async function releaseEach(
  ending: ReadonlyMap<ElectionHandle, Promise<void>>,
  { period, clock }: HandleOwner,
): Promise<void> {
  const together = endsWithin(Promise.all(ending.values()), period, clock);
  await Promise.all([...ending].map(async ([handle, ended]) => {
    await ended;
    if (handle.election === undefined || handle.hasSuccessor || !await together) handle.release("closed");
  }));
}
