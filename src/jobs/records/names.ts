/**
 * The names of a cluster's jobs, by which a reader without a member finds their records. They fill one list after the
 * other. Version 0.2.0 knows only the first.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import { describe, JobError } from "../../base/errors.ts";
import { LIMITS } from "../../base/limits.ts";
import type { Priority } from "../../base/store_calls.ts";
import { textBytes } from "../../core/message/size.ts";
import type { Witness } from "../../host/witness.ts";
import type { StoreCalls } from "./calls.ts";
import { queueWrite, updateShared } from "./contention.ts";
import { isText, listOf, parseStored } from "./format.ts";
import { unlessAborted } from "../../base/waits.ts";
import { jobKey } from "./record.ts";

const NAMES_FIELD = "democracy-jobs";
const NAMES_FORMAT = 1;

/** One object for each call, so that the failure of one is not taken for the success of another. */
type Additions = Set<{ readonly name: string }>;

/** The names that a process is about to add, with a member or without, by store and cluster. One write takes many. */
const additions = new WeakMap<Witness, Map<string, Additions>>();

export function formatNames(names: readonly string[]): string {
  return JSON.stringify({ [NAMES_FIELD]: NAMES_FORMAT, names });
}

/** Throws a JobError unless the text is missing or a list of names. */
export function parseNames(text: string | undefined, key: string): readonly string[] {
  if (text === undefined) return [];
  const kind = { field: NAMES_FIELD, newest: NAMES_FORMAT };
  return parseStored<{ names: string[] }>(text, key, kind, { names: listOf(isText) }).names;
}

/** Lists a name. Rejects if a call fails, and with a JobError if there is no room. */
export function addName(
  calls: StoreCalls,
  cluster: string,
  name: string,
  signal: AbortSignal,
  priority?: Priority,
): Promise<void> {
  const clusters = additions.get(calls.witness) ?? new Map<string, Additions>();
  const waiting = clusters.get(cluster) ?? new Set();
  additions.set(calls.witness, clusters.set(cluster, waiting));
  const call = { name };
  waiting.add(call);
  const add = async (): Promise<void> => {
    if (waiting.has(call)) await fill(calls, listKey(cluster, 1), waiting, signal, priority);
    if (!waiting.has(call)) return;
    const { maxJobs } = calls.traits;
    if (maxJobs !== undefined) {
      throw new JobError(
        `Cannot record the job ${describe(name)}: its store has room for ${maxJobs} jobs whose names take ` +
          `${LIMITS.recordBytes} bytes in all. Remove jobs that are over with "democracy jobs remove", or give new ` +
          'jobs another "store"',
      );
    }
    const last = await lastList(calls, cluster, signal, priority);
    for (let list = Math.max(2, last); waiting.has(call); list++) {
      await fill(calls, listKey(cluster, list), waiting, signal, priority);
    }
  };
  // The queue hears of no failure, which may be the end of this job alone. A name that failed must not take another's room.
  const added = new Promise<void>((resolve, reject) => {
    void queueWrite(waiting, () => add().finally(() => waiting.delete(call)).then(resolve, reject));
  });
  return unlessAborted(added, signal);
}

/** Returns all names, sorted. */
export async function readNames(calls: StoreCalls, cluster: string, signal: AbortSignal): Promise<string[]> {
  const names = new Set<string>();
  for await (const { key, text } of lists(calls, cluster, signal)) {
    for (const name of parseNames(text, key)) names.add(name);
  }
  return [...names].sort();
}

/** Takes a name off every list. */
export async function dropName(
  calls: StoreCalls,
  clock: Clock,
  cluster: string,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  for await (const { key, text } of lists(calls, cluster, signal)) {
    if (!parseNames(text, key).includes(name)) continue;
    await updateShared(calls, clock, key, (stored) => {
      const names = parseNames(stored, key);
      return names.includes(name) ? formatNames(names.filter((each) => each !== name)) : undefined;
    }, signal);
  }
}

function listKey(cluster: string, list: number): string {
  return list === 1 ? jobKey(cluster) : `${jobKey(cluster)}-names/${list}`;
}

async function* lists(
  calls: StoreCalls,
  cluster: string,
  signal: AbortSignal,
): AsyncGenerator<{ readonly key: string; readonly text: string }> {
  for (let list = 1;; list++) {
    const key = listKey(cluster, list);
    const text = await calls.get(key, signal);
    if (text === undefined) return;
    yield { key, text };
  }
}

/** Returns the number of the last list. It bisects, because finished migrations may have filled thousands. */
async function lastList(calls: StoreCalls, cluster: string, signal: AbortSignal, priority?: Priority): Promise<number> {
  let [present, missing] = [1, Infinity];
  while (missing - present > 1) {
    const list = missing === Infinity ? 2 * present : Math.floor((present + missing) / 2);
    if (await calls.get(listKey(cluster, list), signal, priority) === undefined) missing = list;
    else present = list;
  }
  return present;
}

/** Moves as many of the waiting names to one list as fit. */
async function fill(
  calls: StoreCalls,
  key: string,
  waiting: Additions,
  signal: AbortSignal,
  priority?: Priority,
): Promise<void> {
  const text = await calls.update(
    key,
    (stored) => {
      const names = new Set(parseNames(stored, key));
      const before = names.size;
      let bytes = textBytes(formatNames([...names]));
      for (const { name } of waiting) {
        if (names.has(name)) continue;
        const more = textBytes(JSON.stringify(name)) + Math.min(1, names.size);
        if (names.size >= LIMITS.jobs || bytes + more > LIMITS.recordBytes) break;
        names.add(name);
        bytes += more;
      }
      return names.size === before ? undefined : formatNames([...names]);
    },
    signal,
    priority,
  );
  const listed = new Set(parseNames(text, key));
  for (const call of waiting) if (listed.has(call.name)) waiting.delete(call);
}
