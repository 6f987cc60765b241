/**
 * Waits for the cluster to reach a state.
 *
 * @module
 */

import { sleep } from "../../../support/harness/waiting.ts";

/** Time allowed for a change to all pods on a busy machine, in ms. */
export const PATIENCE = 300_000;

/** Polls until `find` returns a value. An error counts as "not yet", and the last one is reported on timeout. */
export async function eventually<Value>(
  what: string,
  find: () => Value | false | undefined | Promise<Value | false | undefined>,
): Promise<Value> {
  let failure = "";
  for (const end = performance.now() + PATIENCE; performance.now() < end; await sleep(400)) {
    try {
      const found = await find();
      if (found !== false && found !== undefined) return found;
    } catch (error) {
      failure = `; the last error was ${error}`;
    }
  }
  throw new Error(`Timed out after ${PATIENCE} ms waiting until ${what}${failure}`);
}
