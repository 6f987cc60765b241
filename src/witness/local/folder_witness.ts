/**
 * The calls of `local()`, with a folder for each key.
 *
 * @module
 */

import { basename } from "node:path";
import { clusterOfNonces } from "../../host/admission_nonces.ts";
import type { Witness } from "../../host/witness.ts";
import { explained, Folder } from "../proofs/folder.ts";
import { takeTurns } from "./turns.ts";
import { readText, swapText } from "./versions.ts";

/** Returns the witness for a validated directory. */
export function folderWitness(directory: string | undefined): Witness {
  const inTurn = takeTurns();
  return {
    adaptiveOutage: true,
    read: (key, signal) =>
      explained(async () => {
        const folder = folderOf(directory, key);
        return await folder.exists() ? await readText(folder.path, signal) : undefined;
      }),
    swap: (key, expected, next, signal) =>
      inTurn(JSON.stringify([key, next]), signal, () =>
        explained(async () => {
          const folder = folderOf(directory, key);
          await folder.create();
          return await swapText(folder.path, expected, next, signal);
        })),
  };
}

/** A cluster's nonces are kept inside its folder, so that they go with it. */
export function folderOf(directory: string | undefined, key: string): Folder {
  const cluster = clusterOfNonces(key);
  return new Folder(directory, key, cluster === undefined ? "" : basename(new Folder(directory, cluster).path));
}
