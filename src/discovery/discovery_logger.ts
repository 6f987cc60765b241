/**
 * The logger that a member gives to its discovery.
 *
 * @module
 */

import { inWords } from "../base/log/error_text.ts";
import type { Level, Log } from "../base/log/events.ts";
import type { Logger } from "../base/logger.ts";
import { isError } from "../base/error_code.ts";

/**
 * Pass this as the last argument of a logger's method to mark the line as the end of a failure. A discovery's `Logger`
 * has no other way to set a line's `event`.
 */
export const RECOVERED = { event: "discovery-recovered" } as const;
/**
 * Pass this as the last argument to mark a warning as a problem of configuration, which no line of recovery will
 * follow.
 */
export const MISCONFIGURED = { event: "configuration" } as const;

/** Returns a logger whose calls become lines of `log`. */
export function discoveryLogger(log: Log): Logger {
  const method = (level: Level) => (message: string, ...details: unknown[]): void => {
    const mark = [RECOVERED, MISCONFIGURED].find(({ event }) => event === Object(details.at(-1)).event);
    if (mark !== undefined) details.pop();
    const event = mark?.event ?? (level === "warn" || level === "error" ? "discovery-failed" : "discovery");
    const err = details.find(isError);
    log(level, event, inWords(message, details.filter((detail) => detail !== err)), err && { err });
  };
  return { debug: method("debug"), info: method("info"), warn: method("warn"), error: method("error") };
}
