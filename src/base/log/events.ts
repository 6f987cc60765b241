/**
 * The events and the shape of log lines. Users filter and alert by event, so the name of an event never changes.
 *
 * @module
 */

/** The methods of a logger. */
export type Level = "debug" | "info" | "warn" | "error";

/** What can fail for a while, and then recover. */
export type Subject =
  | "admission"
  | "commands"
  | "datagrams"
  | "discovery"
  | "election"
  | "job-record"
  | "job-store"
  | "leader-service"
  | "listing"
  | "mint"
  | "secrets"
  | "socket"
  | "state-file"
  | "witness";

/**
 * The `event` field of a log line. `docs/operating/logging.md` explains each value. A healthy start, deploy or stop
 * must log no event that ends in `-failed`, even if the store takes 300 ms to respond.
 */
export type LogEvent =
  | `${Subject}-${"failed" | "recovered"}`
  | "joined"
  | "added"
  | "updated"
  | "removed"
  | "refuted"
  | "leader"
  | "elected"
  | "resigned"
  | "member-failed"
  | "close-waiting"
  | "close-finished"
  | "configuration"
  | "discovery"
  | "secrets-loaded"
  | "store-refused"
  | "record-lost"
  | "end-unrecorded"
  | "fence-refused"
  | "fence-freed"
  | "fence-blocked"
  | "fence-old-progress"
  | "work-failed"
  | "work-stuck"
  | "stop-recovered"
  | "stop-given-up"
  | "request-failed"
  | "job-paused"
  | "job-resumed"
  | "run-started"
  | "run-cancelled"
  | "run-succeeded"
  | "run-failed"
  | "run-lost"
  | "run-aborted"
  | "run-repeated"
  | "run-overrun"
  | "run-unrecorded"
  | "firing-skipped"
  | "firing-given-up"
  | "jobs-skipped"
  | "jobs-nearly-full"
  | "job-catching-up"
  | "job-waiting";

/** The facts of a line. `err` is whatever was thrown, and `duration` is in ms. */
export type Fields = Readonly<Record<string, unknown>>;

/**
 * A log line. Its text must make sense without the fields. The text leaves out the error, which goes in `fields.err`.
 */
export type Line = [level: Level, event: LogEvent, text: string, fields?: Fields];

/** Writes a line. It never throws. */
export type Log = (...line: Line) => void;

/**
 * Whether a line is printed if the application has configured no logger. Warnings, errors and recoveries are printed,
 * and so are the lines about a slow close, which would otherwise look like a hang.
 */
export function isPrintedByDefault(level: Level, event: string): boolean {
  return level === "warn" || level === "error" || event.endsWith("-recovered") || event.startsWith("close-");
}

/** Formats a duration in ms. */
export function secondsOf(ms: number): string {
  return ms < 1000 ? `${Math.max(0, Math.round(ms))} ms` : `${Math.round(ms / 1000)} s`;
}
