/**
 * Explains why a command could not be started.
 *
 * @module
 */

import { existsSync, realpathSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { codeOf } from "../../../base/error_code.ts";
import { guardEntry } from "./guard_entry.ts";

/** Shell exit codes for "not found" and "not executable". */
const NOT_FOUND = 127;
const NOT_RUNNABLE = 126;
const WHY: Readonly<Record<string, string>> = {
  ENOENT: "there is no such program at that path or in PATH",
  EACCES: "it is not executable",
};
const REMOVED = "has been removed, as by a deploy; start exec again";

/** A command that was not started. */
export interface StartFailure {
  readonly kind: "failed";
  readonly why: string;
  readonly exitCode: number;
  /** Whether the fault lies with this process and not with the command, so that only a new `exec` can start it. */
  readonly needsRestart: boolean;
}

/** The guard could not spawn the command. */
export function commandFailure(
  { code = "", message }: { readonly code: string | undefined; readonly message: string },
): StartFailure {
  const needsRestart = isFolderRemoved();
  const why = needsRestart ? `the working directory ${REMOVED}` : WHY[code] ?? message;
  return { kind: "failed", why, exitCode: code === "ENOENT" ? NOT_FOUND : NOT_RUNNABLE, needsRestart };
}

/** The member could not spawn the guard. A lack of memory or pids may pass, but a removed runtime stays away. */
export function guardFailure(error: Error): StartFailure {
  const why = `its guard process failed to start: ${error.message}`;
  return { kind: "failed", why, exitCode: NOT_RUNNABLE, needsRestart: codeOf(error) === "ENOENT" };
}

/** The guard's runtime has exited before the guard ran. */
export function guardExit(code: number): StartFailure {
  const entry = guardEntry();
  const why = entry.startsWith("file:") && !existsSync(fileURLToPath(entry))
    ? `${fileURLToPath(entry)} ${REMOVED}`
    : isFolderRemoved()
    ? `the working directory ${REMOVED}`
    : `its guard process exited with ${code} as it started`;
  return { kind: "failed", why, exitCode: NOT_RUNNABLE, needsRestart: true };
}

/** Says why a command did not start. */
export function whyUnstarted([program]: readonly string[], { why }: StartFailure): string {
  return `Cannot run ${JSON.stringify(program)}: ${why}`;
}

function isFolderRemoved(): boolean {
  try {
    // `process.cwd()` answers from a cache.
    realpathSync.native(".");
    return false;
  } catch (error) {
    return codeOf(error) === "ENOENT";
  }
}
