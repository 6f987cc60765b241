/**
 * Remembers which files have failed, for `deno task test --failed`.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { ROOT } from "../base/process.ts";

const FOLDER = `${ROOT}/tmp`;
const LIST = `${FOLDER}/failed_tests.txt`;

/** Replaces the last run's list. */
export function saveFailed(files: readonly string[]): void {
  Deno.mkdirSync(FOLDER, { recursive: true });
  Deno.writeTextFileSync(LIST, files.join("\n"));
}

/** Returns the files that failed in the last run that finished. */
export function lastFailed(): string[] {
  return existsSync(LIST) ? Deno.readTextFileSync(LIST).split("\n").filter(Boolean) : [];
}
