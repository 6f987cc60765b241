/**
 * Combines the calls that a connection gets at the same time into few statements, so that a burst of jobs takes few
 * commits.
 *
 * @module
 */

import { setTimeout as delay } from "node:timers/promises";
import { onAbort } from "../../base/abort.ts";
import { codeOf } from "../../base/error_code.ts";
import { kindOf } from "../../contracts/failure_kind.ts";
import { type Link, LockedError } from "../connection/link.ts";
import { SQLSTATE } from "./errors.ts";
import type { Action, Wanted } from "./statements.ts";

/** The limits of one statement. The call that crosses the limit on characters is still included. */
const BATCH_SIZE = { calls: 500, characters: 1_000_000 } as const;
/**
 * The SQLSTATEs after which a batch is split in halves and sent again. Each proves that the statement had no effect,
 * and a single record can cause it: bad data, a constraint, a limit, a trigger, a conflict, or row-level security.
 */
const OF_ONE_RECORD = /^((22|23|54|P0)...|40001|40P01|42501)$/u;

/**
 * How long a connection pauses after a lock timeout, in ms. Quick retries would burden the server: each waiting
 * statement occupies a slot of a pooler, and each failure is logged.
 */
const LOCKED_TABLE_PAUSE = 1500;

/**
 * Runs one statement for all the records, and returns a JSON object with a result for each key (see `statements.ts`).
 */
export type Send = (action: Action, records: readonly Wanted[], signal: AbortSignal) => Promise<string | undefined>;

interface Waiting extends Wanted {
  readonly action: Action;
  readonly signal: AbortSignal;
  resolve(text: string | undefined): void;
  reject(error: unknown): void;
}

/**
 * Returns `read` and `swap` calls that are sent in batches. A call never joins a statement that is already under way,
 * so each call takes effect between its start and its answer.
 */
export function batchingLink(send: Send): Link {
  let waiting = new Set<Waiting>();
  const drain = async (): Promise<void> => {
    while (waiting.size > 0) await settle(send, takeBatch(waiting));
    // Start a fresh Set, because a long-lived one keeps its deleted items in memory until a full garbage collection.
    waiting = new Set();
  };
  const run = (action: Action, record: Wanted, signal: AbortSignal): Promise<string | undefined> =>
    new Promise((resolve, reject) => {
      // Replace lone surrogates with U+FFFD, as encoding to UTF-8 would. Postgres refuses them inside JSON.
      const key = record.key.replace(/\p{Surrogate}/gu, "\ufffd");
      if (waiting.add({ action, signal, resolve, reject, ...record, key }).size === 1) {
        void Promise.resolve().then(drain);
      }
    });
  return {
    batchSize: BATCH_SIZE.calls,
    read: (key, signal) => run("read", { key }, signal),
    swap: async (key, expected, next, signal) =>
      await run(expected === undefined ? "insert" : "update", { key, next, expected }, signal) !== undefined,
  };
}

/**
 * Removes and returns the oldest call, and others with the same action. A batch has at most one swap of each key,
 * because a second swap must see the result of the first.
 */
function takeBatch(waiting: Set<Waiting>): Waiting[] {
  const batch: Waiting[] = [];
  const swapped = new Set<string>();
  let action: Action | undefined;
  let characters = 0;
  for (const call of waiting) {
    if (call.action !== (action ??= call.action) || swapped.has(call.key)) continue;
    if (action !== "read") swapped.add(call.key);
    batch.push(call);
    waiting.delete(call);
    characters += (call.next?.length ?? 0) + (call.expected?.length ?? 0);
    if (characters >= BATCH_SIZE.characters) break;
  }
  return batch;
}

/** Sends a batch, and resolves or rejects each of its calls. Never rejects. */
async function settle(send: Send, given: readonly Waiting[]): Promise<void> {
  for (const { signal, reject } of given) if (signal.aborted) reject(signal.reason);
  const calls = given.filter(({ signal }) => !signal.aborted);
  if (calls.length === 0) return;
  try {
    const texts = await sendTogether(send, calls);
    for (const { key, resolve, reject } of calls) {
      const text = texts.get(key);
      if (text === null) reject(new LockedError());
      else resolve(text);
    }
  } catch (cause) {
    if (calls.length === 1 || !(kindOf(cause) === "split" || OF_ONE_RECORD.test(String(codeOf(cause))))) {
      const error = codeOf(cause) === SQLSTATE.locked ? new LockedError({ cause }) : cause;
      if (error !== cause) await delay(LOCKED_TABLE_PAUSE, undefined, { ref: false });
      return calls.forEach(({ reject }) => reject(error));
    }
    const half = Math.ceil(calls.length / 2);
    await settle(send, calls.slice(0, half));
    await settle(send, calls.slice(half));
  }
}

/** Sends the calls as one statement. The signal for that statement aborts once the signals of all calls have. */
async function sendTogether(send: Send, calls: readonly Waiting[]): Promise<Map<string, string | null>> {
  const controller = new AbortController();
  // Listen only once to each signal. Many calls can share one, as the writes of a member's jobs do.
  const signals = new Set(calls.map(({ signal }) => signal));
  let left = signals.size;
  const cleanups = [...signals].map((signal) => onAbort(signal, () => --left === 0 && controller.abort(signal.reason)));
  try {
    return new Map(Object.entries(JSON.parse(await send(calls[0]!.action, calls, controller.signal) ?? "{}")));
  } finally {
    for (const cleanup of cleanups) cleanup();
  }
}
