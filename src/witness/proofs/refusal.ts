/**
 * Decides whether a refused connection to a member's socket proves that the member has ended. On Linux it does. On
 * macOS and the BSDs, a live socket with a full backlog refuses too. On Windows, where a locked file stands in for the
 * socket, a disk that was detached has lost its locks. So outside Linux, the member's process or thread must be gone as
 * well.
 *
 * @module
 */

import { closeSync, openSync, readdirSync, statSync } from "node:fs";
import { uptime } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { codeOf } from "../../base/error_code.ts";
import { isOnMainThread } from "../../base/main_thread.ts";
import { optional } from "../../base/permission.ts";
import type { Entry } from "./entries.ts";
import { isPidFree } from "./machine.ts";

/** Lists the open files of all threads of this process. */
const OPEN_FILES = "/dev/fd";

/** Whether the entry's member has ended, given that its own socket has just refused a connection. */
export function isRefusalProof(folder: string, { pid, name }: Entry, platform: string = process.platform): boolean {
  if (platform === "linux" || isPidFree(pid)) return true;
  const path = join(folder, name);
  const isOwn = pid === process.pid;
  // Deno's --watch restarts the program under the same pid. An entry older than this run belongs to an earlier run.
  if (isOwn && isOnMainThread() && isMadeBefore(path, performance.timeOrigin)) return true;
  // On Windows, a pid that is in use shows little: pids are soon reused, and a long-running service may have got this
  // one. So count the member as ended if its entry was written before the last boot.
  if (platform === "win32") {
    const bootedAt = optional({ name: "sys" }, () => Date.now() - uptime() * 1000);
    return bootedAt !== undefined && isMadeBefore(path, bootedAt);
  }
  return isOwn && (optional({ name: "read" }, () => hasThreadEnded(path)) ?? false);
}

/** Whether the file was last written before `time`, in ms since the Unix epoch. */
function isMadeBefore(path: string, time: number): boolean {
  return optional({ name: "read", path }, () => statSync(path).mtimeMs < time) ?? false;
}

/**
 * Whether the member of this process whose entry file is at `path` has ended. A running member keeps that file open.
 * This opens the file once more and expects exactly one descriptor for it. Finding none would mean that the system's
 * list of open files is incomplete.
 */
function hasThreadEnded(path: string): boolean {
  const descriptor = openSync(path, "r");
  try {
    const { ino, size } = statSync(path);
    // An empty entry proves nothing: only a member that writes a text into its entry keeps it open.
    return size > 0 && readdirSync(OPEN_FILES).filter((name) => inodeOf(join(OPEN_FILES, name)) === ino).length === 1;
  } finally {
    closeSync(descriptor);
  }
}

function inodeOf(path: string): number | undefined {
  try {
    return statSync(path).ino;
  } catch (error) {
    // The descriptor has been closed since the listing, or is not that of a file.
    if (codeOf(error) === "ENOENT" || codeOf(error) === "EBADF") return undefined;
    throw error;
  }
}
