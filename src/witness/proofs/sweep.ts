/**
 * Removes the files of members that nobody needs to know of any more.
 *
 * @module
 */

import { join } from "node:path";
import { lstat } from "./disk.ts";
import { BESIDE_ENTRY, closedName, type Entry, listEntries, socketName } from "./entries.ts";
import { namesIn, remove, unlessMissing } from "./files.ts";
import { probe } from "./sockets.ts";

/** How long a registration may take, in ms. */
const STRAY_AGE = 60_000;

/** Removes entries, except those in the record's text: a later member needs their proofs. */
export async function removeEntries(folder: string, entries: readonly Entry[], record: string): Promise<void> {
  for (const { name, place, beside } of entries) {
    if (record.includes(place)) continue;
    // The entry goes first, because it would stay for good without the others.
    for (const file of new Set([name, socketName(place), closedName(place), ...beside])) {
      await remove(join(folder, file));
    }
  }
}

/** Removes what a process has left that was killed while it added or removed an entry. */
export async function removeStrays(folder: string): Promise<void> {
  const listed = async (): Promise<Set<string>> => new Set((await listEntries(folder)).map(({ place }) => place));
  const places = await listed();
  for (const name of await namesIn(folder)) {
    const place = BESIDE_ENTRY.exec(name)?.[1];
    if (place === undefined || places.has(place)) continue;
    const status = await unlessMissing(lstat(join(folder, name)));
    if (status === undefined || Date.now() - status.mtimeMs < STRAY_AGE) continue;
    if ((status.isSocket() || name === socketName(place)) && await probe(folder, name) !== "refused") continue;
    if (!(await listed()).has(place)) await remove(join(folder, name));
  }
}
