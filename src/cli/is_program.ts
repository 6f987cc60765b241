/**
 * Detects whether a module is the entry point.
 *
 * @module
 */

import { realpathSync } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";

/**
 * Whether the module with this `import.meta` is the process's entry point. Deno and Node 24.2 or later set `meta.main`.
 * Older Node versions lack it, as do the Node types that the npm build uses.
 */
export function isProgram(meta: ImportMeta & { readonly main?: boolean }): boolean {
  if (meta.main !== undefined) return meta.main;
  const [, script] = process.argv;
  return script !== undefined && meta.url.startsWith("file:") && isSameFile(script, fileURLToPath(meta.url));
}

/** Compares real paths, because npm starts programs through a symlink. */
function isSameFile(one: string, other: string): boolean {
  try {
    return realpathSync(one) === realpathSync(other);
  } catch {
    // The argument may not be a file, as with `node --eval`.
    return false;
  }
}
