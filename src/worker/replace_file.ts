/**
 * Replaces a file atomically and durably.
 *
 * @module
 */

import { dirname, resolve, sep, win32 } from "node:path";
import { builtin } from "../base/builtin.ts";
import { codeOf } from "../base/error_code.ts";

/** How Windows refuses a rename while a virus scanner or an indexer has either file open. */
const HELD_OPEN: ReadonlySet<string | undefined> = new Set(["EPERM", "EBUSY", "EACCES"]);

/**
 * Blocks until `text` is on the disk. Waits up to `maxWait` ms for another program to let go of the file. Throws the
 * file system's errors, and the file then has either its old content or `text`.
 */
export function replaceFile(link: string, text: string, maxWait: number): void {
  const path = linkTarget(link);
  const draft = `${path}.tmp`;
  builtin("node:fs").writeFileSync(draft, text);
  syncPath(draft, "r+");
  rename(draft, path, maxWait);
  // A rename is durable once its directory is synced. Windows cannot open a directory.
  if (sep === win32.sep) syncPath(path, "r+");
  else syncPath(dirname(path), "r");
}

/**
 * Renames the draft, and retries while another program holds a file open. The draft is not written again, because a
 * virus scanner would open each new one.
 */
function rename(draft: string, path: string, maxWait: number): void {
  for (let waited = 0;;) {
    try {
      return builtin("node:fs").renameSync(draft, path);
    } catch (error) {
      if (waited >= maxWait || !HELD_OPEN.has(codeOf(error))) throw error;
    }
    const pause = Math.min(waited + 1, maxWait - waited);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pause);
    waited += pause;
  }
}

/** Follows symbolic links, dangling ones too. A rename would replace the link, and leave outdated votes in its target. */
function linkTarget(path: string): string {
  const fs = builtin("node:fs");
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  return linkTarget(resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path)));
}

function syncPath(path: string, flags: string): void {
  const fs = builtin("node:fs");
  const descriptor = fs.openSync(path, flags);
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}
