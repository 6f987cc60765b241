/**
 * What the tests of the stores share.
 *
 * @module
 */

import { missingServer, type SERVER_TOOLS } from "../../support/harness/servers.ts";
import { sleep } from "../../support/harness/waiting.ts";
import { traitsOf } from "../../src/contracts/store_traits.ts";
import type { Witness } from "../../src/contracts/witness.ts";

/** A signal that never aborts. */
export const NEVER: AbortSignal = new AbortController().signal;

/** Registers a test that needs servers, or skips it with the reason. `lack` says what else is missing. */
export async function serverTest(
  kinds: readonly (keyof typeof SERVER_TOOLS)[],
  name: string,
  fn: (t: Deno.TestContext) => Promise<void>,
  lack?: string,
): Promise<void> {
  const why = await missingServer(...kinds) ?? lack;
  // The drivers close their sockets and timers some time after they say so.
  const lenient = { sanitizeOps: false, sanitizeResources: false };
  Deno.test({ name: why === undefined ? name : `${name} (skipped: ${why})`, ignore: !!why, fn, ...lenient });
}

/** Attaches as a member would, and returns the list to which its warnings are added. */
export async function attach(witness: Witness, key = "billing"): Promise<string[]> {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  await traitsOf(witness).attach!({ key, id: "0123456789abcdef", timeout: 1000, signal: NEVER, warn, onEnds() {} });
  return warnings;
}

/** Repeats `attempt` until it resolves. After 30 s, rejects with its last error. */
export async function eventually<Value>(attempt: () => Promise<Value>): Promise<Value> {
  for (const end = performance.now() + 30_000;; await sleep(20)) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > end) throw error;
    }
  }
}

/** Starts a call, and aborts it a moment later. Resolves to its error, or to undefined if it succeeded. */
export async function abandon(call: (signal: AbortSignal) => Promise<unknown>): Promise<Error | undefined> {
  const stop = new AbortController();
  const outcome = call(stop.signal).then(() => undefined, (error: Error) => error);
  await sleep(1);
  stop.abort();
  return await outcome;
}
