/**
 * Handing over all of a member's leads.
 *
 * @module
 */

import { endsWithin } from "../base/waits.ts";
import type { ClosedError } from "../base/errors.ts";
import type { ElectionHandle, HandleOwner } from "./election_handle.ts";

/** Returns the elections whose leads the loop must keep until their work has ended. The default one has no name. */
export function keptBy(handles: readonly ElectionHandle[]): string[] {
  return handles.filter(({ isBusy }) => isBusy).map(({ election }) => election ?? "");
}

/** What closing needs if there is work to wait for. */
export interface Closing {
  /** Tells the loop to stop standing, and to hand over all other leads. */
  stepDown(keep: readonly string[]): void;
  /** Creates the error that ends the waits for a lead. */
  error(): ClosedError;
}

/** Aborts all work, because the member closes. Returns a promise if the member has to stay until some of it has ended. */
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

/** The leave releases all named leads in one message, so they wait for each other, but only for one period. */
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
