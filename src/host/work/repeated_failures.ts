/**
 * Limits the warnings about failed work, so that one lasting fault, such as a database that is down, does not flood the
 * log.
 *
 * @module
 */

import type { Fields, Log } from "../../base/log/events.ts";
import { WarningLimiter, type WarningRules } from "../../base/log/warning_limiter.ts";

/**
 * Each cause gets one warning in two minutes. That period suits work that uses the same database as the witness. With
 * the default options, the leader loses its lead within two minutes of that database's failure. The work then stops, so
 * the outage causes only one such warning.
 */
const FAILURE_WARNINGS: WarningRules = { quietPeriod: 120_000, mostAtOnce: 5 };

/** Returns a log that lowers repeated `work-failed` lines to the level debug. `now` is in monotonic ms. */
export function foldWorkFailures(log: Log, now: () => number): Log {
  const limiter = new WarningLimiter(FAILURE_WARNINGS);
  return (level, event, text, fields) => {
    const keepsLevel = event !== "work-failed" || limiter.allows(now(), keyOf(fields));
    log(keepsLevel ? level : "debug", event, text, fields);
  };
}

/** An error of work that was stopping must not hide a later failure with the same cause. */
function keyOf({ err, isStopping }: Fields = {}): string {
  return isStopping === true ? `stopping: ${causeOf(err)}` : causeOf(err);
}

/**
 * Returns the error's message without its numbers, which vary with each shard and call. Work may throw a value that
 * cannot be turned into a string, and a log must not throw.
 */
function causeOf(error: unknown): string {
  try {
    return String(Object(error).message ?? error).replaceAll(/\d+/gu, "");
  } catch {
    return "";
  }
}
