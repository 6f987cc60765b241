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

/** The mode of every file: for its owner only, because the cluster's record holds the cluster's secret key. */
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
    // Under Yarn's Plug'n'Play, `FileHandle.sync()` throws, so call fsync on the descriptor.
    await ("pnp" in process.versions ? promisify(fsync)(handle.fd) : handle.sync());
    return true;
  } catch (error) {
    if (isDeniedByNode(error)) return false;
    throw error;
  }
}

/**
 * Makes a file durable where fsync is forbidden, by writing the text that it already has with O_SYNC. On a file system
 * with a journal, that write also commits the file's newest name. Does nothing if another process has removed the file.
 */
export function writeThrough(path: string, text: string): Promise<void> {
  return unlessMissing(writeFile(path, text, { flag: constants.O_WRONLY | constants.O_SYNC }));
}

/** Makes a folder's list of names durable, if fsync is allowed. Does nothing on Windows, which cannot open a folder. */
export async function syncFolder(path: string): Promise<void> {
  if (IS_WINDOWS) return;
  const handle = await open(path, "r");
  try {
    await syncIfAllowed(handle);
  } finally {
    await handle.close();
  }
}
