/**
 * File operations in a folder that other processes change at the same time.
 *
 * @module
 */

import { constants, fsync } from "node:fs";
import { writeFile } from "node:fs/promises";
import process from "node:process";
import { promisify } from "node:util";
import { IS_WINDOWS } from "../../base/builtin.ts";
import { codeOf } from "../../base/error_code.ts";
import { isDeniedByNode } from "../../base/permission.ts";
import { createEmpty, open, type OpenFile, readdir, unlink } from "./disk.ts";

/** The record holds the cluster's key. */
export const PRIVATE_FILE = 0o600;

/** Resolves with `undefined` if `call` fails because a file is missing. */
export async function unlessMissing<Result>(call: Promise<Result>): Promise<Result | undefined> {
  try {
    return await call;
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  }
}

/** Lists a folder. The list may lack files that come or go meanwhile. */
export async function namesIn(folder: string): Promise<string[]> {
  return await unlessMissing(readdir(folder)) ?? [];
}

/** Creates an empty file. */
export function touch(path: string): Promise<void> {
  return createEmpty(path, PRIVATE_FILE);
}

/** Removes a file, unless another process already has. */
export function remove(path: string): Promise<void> {
  return unlessMissing(unlink(path));
}

/** Calls fsync. Returns false if Node's permission model forbids that. */
export async function syncIfAllowed(handle: OpenFile): Promise<boolean> {
  try {
    // The handles of Yarn's Plug'n'Play throw at `sync`.
    await ("pnp" in process.versions ? promisify(fsync)(handle.fd) : handle.sync());
    return true;
  } catch (error) {
    if (isDeniedByNode(error)) return false;
    throw error;
  }
}

/**
 * Makes a file durable without fsync, by writing the text that it already has with O_SYNC. A file system with a journal
 * commits the file's latest link with that. Does nothing if another process has removed the file.
 */
export function writeThrough(path: string, text: string): Promise<void> {
  return unlessMissing(writeFile(path, text, { flag: constants.O_WRONLY | constants.O_SYNC }));
}

/** Makes a folder's list of names durable, if that is allowed. Windows cannot open a folder. */
export async function syncFolder(path: string): Promise<void> {
  if (IS_WINDOWS) return;
  const handle = await open(path, "r");
  try {
    await syncIfAllowed(handle);
  } finally {
    await handle.close();
  }
}
