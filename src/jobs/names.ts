/**
 * The list of a cluster's jobs, by which a reader without a member finds their records.
 *
 * @module
 */

import { describe, JobError } from "../base/errors.ts";
import { LIMITS } from "../base/limits.ts";
import { textBytes } from "../core/message/size.ts";
import type { Witness } from "../host/witness.ts";
import type { StoreCalls } from "./calls.ts";
import { unlessAborted } from "./pause.ts";
import { formatNames, jobKey, parseNames } from "./record.ts";

/** One name is added at a time, or a member's own jobs would spoil each other's swaps. */
const additions = new WeakMap<Witness, Promise<unknown>>();

/** Adds a name unless it is listed. Rejects if a call fails, and with a JobError if there is no room. */
export function addName(calls: StoreCalls, cluster: string, name: string, signal: AbortSignal): Promise<void> {
  const add = async (): Promise<void> => {
    const key = jobKey(cluster);
    let text = await calls.get(key, signal);
    for (;;) {
      const names = text === undefined ? [] : parseNames(text, key);
      if (names.includes(name)) return;
      const next = formatNames([...names, name]);
      if (names.length >= LIMITS.jobs || textBytes(next) > LIMITS.recordBytes) {
        throw new JobError(
          `Cannot record the job ${describe(name)}: the cluster has ${names.length} jobs, and there is room ` +
            `for ${LIMITS.jobs} whose names take ${LIMITS.recordBytes} bytes in all. Give new jobs another "store"`,
        );
      }
      text = await calls.put(key, text, next, signal);
    }
  };
  const added = (additions.get(calls.witness) ?? Promise.resolve()).then(add, add);
  additions.set(calls.witness, added);
  return unlessAborted(added, signal);
}
