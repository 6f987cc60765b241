/**
 * Writes to a text that all jobs share. Of n swaps at once only one succeeds, so repeating them at once takes n² calls.
 * Writers in one process queue, and processes back off.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import { JobError } from "../../base/errors.ts";
import { sleep } from "../../base/waits.ts";
import type { StoreCalls } from "./calls.ts";

/** The factor by which each conflict widens the random wait, and the longest wait in ms. */
const CONFLICT_WAIT = { growth: 4, longest: 5000 } as const;
/** After this many failures of the store in a row, the rest of a queue fails too. Each would wait for its own deadline. */
const QUEUE_FAILURES = 2;

/** The end of each queue. It resolves with the latest failures in a row. */
const writeQueues = new WeakMap<object, Promise<readonly unknown[]>>();

/** Calls `write` once the earlier writes of `owner` have ended. */
export async function queueWrite<Result>(owner: object, write: () => Promise<Result>): Promise<Result> {
  const before = writeQueues.get(owner) ?? Promise.resolve([]);
  const written = before.then((failures) => failures.length < QUEUE_FAILURES ? write() : Promise.reject(failures[0]));
  const end = written.then(
    () => [],
    async (error) => error instanceof JobError ? [] : [error, ...await before].slice(0, QUEUE_FAILURES),
  );
  writeQueues.set(owner, end);
  try {
    return await written;
  } finally {
    if (writeQueues.get(owner) === end) writeQueues.delete(owner);
  }
}

/** As `calls.update`, with a wait after each conflict. Its unit is the time of one try, which suits any store's speed. */
export async function updateShared(
  calls: StoreCalls,
  clock: Clock,
  key: string,
  change: (text: string | undefined) => string | undefined | Promise<string | undefined>,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { growth, longest } = CONFLICT_WAIT;
  for (let conflicts = 1;; conflicts++) {
    const startedAt = clock.now();
    const text = await calls.get(key, signal);
    const next = await change(text);
    if (next === undefined || next === text) return text;
    if (await calls.put(key, text, next, signal) === next) return next;
    const took = clock.now() - startedAt;
    // A test's clock may stand still until the command has resolved.
    if (took > 0) await sleep(Math.min(took * growth ** conflicts, longest) * clock.jitter(), signal, clock);
  }
}
