/**
 * The calls of `local()`, with a folder for each key.
 *
 * @module
 */

import { basename } from "node:path";
import { Semaphore } from "../../base/semaphore.ts";
import { callOptionsOf } from "../../contracts/store_calls.ts";
import { unlessAborted } from "../../base/waits.ts";
import { clusterOfNonces } from "../../relay/admission_nonces.ts";
import type { Witness } from "../../contracts/witness.ts";
import { explained, Folder } from "../proofs/folder.ts";
import { readText, swapText } from "./versions.ts";

/** Returns the witness for a validated directory. */
export function folderWitness(directory: string | undefined): Witness {
  // A member repeats a write that is slow. On a disk the repetition cannot finish before the original, and its fsync
  // would delay all other writes. So writes of the same text run one at a time. If an earlier one has succeeded, the
  // next does not find the text that it expects, and writes nothing.
  const copies = new Semaphore(1);
  return {
    adaptiveOutage: true,
    read: (key, signal) =>
      onDisk(signal, async () => {
        const folder = folderOf(directory, key);
        return await folder.exists() ? await readText(folder.path, signal) : undefined;
      }),
    swap(key, expected, next, signal): Promise<boolean> {
      const swap = async (): Promise<boolean> => {
        const folder = folderOf(directory, key);
        if (expected === undefined) await folder.create();
        else if (!await folder.exists()) return false;
        return await swapText(folder.path, expected, next, signal);
      };
      return copies.run(() => unlessAborted(onDisk(signal, swap), signal), signal, JSON.stringify([key, next]));
    },
  };
}

/** Runs the work of a call, and tells the calling member of it. */
function onDisk<Result>(signal: AbortSignal, use: () => Promise<Result>): Promise<Result> {
  const work = explained(use);
  callOptionsOf(signal)?.user?.onWork?.(work);
  return work;
}

/**
 * Returns the folder of a key. A cluster has a second key for the nonces by which new processes prove that they use the
 * same store. That key's folder lies inside the cluster's folder, so that both are deleted together.
 */
export function folderOf(directory: string | undefined, key: string): Folder {
  const cluster = clusterOfNonces(key);
  return new Folder(directory, key, cluster === undefined ? "" : basename(new Folder(directory, cluster).path));
}
