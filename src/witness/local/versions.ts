/**
 * Compare-and-swap on files, without a lock.
 *
 * Each version of the text is a file, `record.N`. A writer writes a temporary file, its _draft_, and hard-links it to
 * the next version's name, which fails if another writer was first. Pruning deletes old versions and so frees their
 * names. Two rules keep a process that was paused from mistaking an old version for the latest:
 *
 * 1. Versions are pruned from the oldest on. So if version n + 1 is missing, and n is there afterwards, n was the
 *    latest.
 * 2. A writer makes its draft before it finds the latest version, and pruning removes all drafts before any version. So
 *    when the name that a writer wants is free again, its draft is gone.
 *
 * @module
 */

import { randomUUID } from "node:crypto";
import { link, open, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { codeOf } from "../../base/error_code.ts";
import { WitnessError } from "../../base/errors.ts";
import {
  namesIn,
  PRIVATE_FILE,
  remove,
  syncFolder,
  syncIfAllowed,
  touch,
  unlessMissing,
  writeThrough,
} from "../proofs/files.ts";

const VERSION_NAME = /^record\.([1-9]\d{0,14})$/u;
const DRAFT_PREFIX = "draft.";
/**
 * A marker file that the first pruning creates. Without it, a listing with no version means that nothing was ever
 * written.
 */
const PRUNED = "pruned";
/**
 * How many listings may show no version, although `PRUNED` exists, before the folder counts as damaged. A listing
 * misses the latest version only if a write happens during it.
 */
const EMPTY_LISTINGS = 20;

interface Latest {
  readonly version: number;
  readonly text: string | undefined;
}

/** Returns the folder's text, if it has one. Creates nothing. */
export async function readText(folder: string, signal: AbortSignal): Promise<string | undefined> {
  return (await findLatest(folder, signal)).text;
}

/** Stores `next` durably if the folder's text is `expected`, and returns whether it was. */
export async function swapText(
  folder: string,
  expected: string | undefined,
  next: string,
  signal: AbortSignal,
): Promise<boolean> {
  // The loop repeats only if another writer has succeeded meanwhile, so some writer always makes progress.
  while (await readText(folder, signal) === expected) {
    const draft = join(folder, DRAFT_PREFIX + randomUUID());
    try {
      const maySync = await writeDraft(draft, next);
      if (!maySync) await writeThrough(draft, next);
      const { version, text } = await findLatest(folder, signal);
      if (text !== expected) return false;
      if (!await linkOnce(draft, pathOf(folder, version + 1))) continue;
      await (maySync ? syncFolder(folder) : writeThrough(draft, next));
      // The swap has succeeded even if pruning fails. The next writer prunes what is left.
      await prune(folder, version + 1).catch(() => {});
      return true;
    } finally {
      await remove(draft).catch(() => {});
    }
  }
  return false;
}

function pathOf(folder: string, version: number): string {
  return join(folder, `record.${version}`);
}

/** Returns the versions among a folder's names, oldest first. */
function versionsIn(names: readonly string[]): number[] {
  return names.flatMap((name) => VERSION_NAME.exec(name)?.[1] ?? []).map(Number).sort((a, b) => a - b);
}

async function isThere(path: string): Promise<boolean> {
  return await unlessMissing(stat(path)) !== undefined;
}

async function findLatest(folder: string, signal: AbortSignal): Promise<Latest> {
  for (let empty = 0; empty < EMPTY_LISTINGS;) {
    signal.throwIfAborted();
    const version = versionsIn(await namesIn(folder)).at(-1) ?? 0;
    if (await isThere(pathOf(folder, version + 1))) continue;
    if (version === 0) {
      if (!await isThere(join(folder, PRUNED))) return { version, text: undefined };
      empty++;
    } else {
      const text = await unlessMissing(readFile(pathOf(folder, version), "utf8"));
      if (text !== undefined) return { version, text };
    }
  }
  throw new WitnessError(
    `The record in ${JSON.stringify(folder)} is missing. Stop all members, delete that folder, and start them again`,
  );
}

/** Writes a new file, and returns whether it was allowed to fsync it. */
async function writeDraft(path: string, text: string): Promise<boolean> {
  const handle = await open(path, "wx", PRIVATE_FILE);
  try {
    await handle.writeFile(text);
    return await syncIfAllowed(handle);
  } finally {
    await handle.close();
  }
}

/** Returns false if the name is taken or the draft has been pruned. */
async function linkOnce(draft: string, path: string): Promise<boolean> {
  try {
    await link(draft, path);
    return true;
  } catch (error) {
    if (codeOf(error) === "EEXIST" || codeOf(error) === "ENOENT") return false;
    throw error;
  }
}

/**
 * Deletes all drafts, and then the versions before `latest`. It stops at the first failure, because the two rules at
 * the top of this file depend on that order.
 */
async function prune(folder: string, latest: number): Promise<void> {
  const names = await namesIn(folder);
  for (const name of names) if (name.startsWith(DRAFT_PREFIX)) await remove(join(folder, name));
  if (!names.includes(PRUNED)) await touch(join(folder, PRUNED));
  for (const version of versionsIn(names)) if (version < latest) await remove(pathOf(folder, version));
}
