/**
 * Hands over all of a member's leads when it closes. Each lead is kept until the work under it has ended.
 *
 * @module
 */

import { endsWithin } from "../base/waits.ts";
import type { ClosedError } from "../base/errors.ts";
import type { ElectionHandle, HandleOwner } from "./election_handle.ts";

/**
 * Returns the names of the elections whose leads must be kept until their work has ended. "" is the default election.
 */
export function keptBy(handles: readonly ElectionHandle[]): string[] {
  return handles.filter(({ hasWork }) => hasWork).map(({ election }) => election ?? "");
}

/** What closing needs if there is work to wait for. */
export interface Closing {
  /** Tells the loop to stop being a candidate, and to hand over all leads except those in `keep`. */
  stepDown(keep: readonly string[]): void;
  /** Creates the error for the calls of `lead` that are still waiting for the lead. */
  error(): ClosedError;
}

/**
 * Aborts all work, because the member closes. If some work has not ended yet, returns a promise for its end, until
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
