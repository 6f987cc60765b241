/**
 * Keeps one fault that fails all work, again and again, from flooding the log.
 *
 * @module
 */

import type { Log } from "../../base/log/events.ts";

/** A cause is a warning once in this many ms. By default, no lead outlasts its witness for longer. */
const QUIET_PERIOD = 120_000;
const CAUSES_PER_PERIOD = 5;

/** Returns a log that has the repetitions of `work-failed` at debug. `now` is in monotonic ms. */
export function foldWorkFailures(log: Log, now: () => number): Log {
  const warnedAt = new Map<string, number>();
  const isNews = (cause: string): boolean => {
    for (const [each, at] of warnedAt) if (now() - at >= QUIET_PERIOD) warnedAt.delete(each);
    if (warnedAt.has(cause) || warnedAt.size >= CAUSES_PER_PERIOD) return false;
    warnedAt.set(cause, now());
    return true;
  };
  return (level, event, text, fields) =>
    log(event !== "work-failed" || isNews(causeOf(fields?.err)) ? level : "debug", event, text, fields);
}

/** Numbers vary with each shard and call. Work may throw anything, and a log must not throw. */
function causeOf(error: unknown): string {
  try {
    return String(Object(error).message ?? error).replaceAll(/\d+/gu, "");
  } catch {
    return "";
  }
}
