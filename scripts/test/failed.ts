/**
 * Remembers which files have failed, for `deno task test --failed`.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { ROOT } from "../../support/base/process.ts";
import { IS_CI, judged, type Result } from "./tally.ts";

const FOLDER = `${ROOT}/tmp`;
const LIST = `${FOLDER}/failed_tests.txt`;

/** Replaces the last run's list. */
export function saveFailed(files: readonly string[], results: readonly Result[]): void {
  const failures = results.filter((result) => judged(result, IS_CI).outcome === "failed");
  Deno.mkdirSync(FOLDER, { recursive: true });
  Deno.writeTextFileSync(LIST, files.filter((file) => failures.some(({ name }) => name.startsWith(file))).join("\n"));
}

/** Returns the files that failed in the last run that finished, unless they are gone. */
export function lastFailed(): string[] {
  return existsSync(LIST)
    ? Deno.readTextFileSync(LIST).split("\n").filter((file) => file && existsSync(`${ROOT}/${file}`))
    : [];
}
