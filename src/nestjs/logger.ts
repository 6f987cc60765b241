/**
 * Lets a member log through a logger of NestJS.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import type { Logger } from "../base/logger.ts";

/** A `Logger` of `@nestjs/common`, or any other `LoggerService`. */
export interface NestLoggerService {
  /**
   * Logs normal activity.
   *
   * @param message The text to log.
   */
  log(message: string): unknown;
  /**
   * Logs a warning.
   *
   * @param message The text to log.
   */
  warn(message: string): unknown;
  /**
   * Logs an error.
   *
   * @param message The text to log.
   */
  error(message: string): unknown;
  /**
   * Logs details for troubleshooting. Without this method, they are dropped.
   *
   * @param message The text to log.
   */
  debug?(message: string): unknown;
}

/**
 * Adapts a logger of NestJS for the option `logger`. Each line of the member becomes one entry, whose message ends with
 * the stack of the line's error. Fields such as `event` are left out. Nest prints the level `debug` too, unless you
 * turn it off.
 *
 * nestjs-pino needs no adapter. Inject its `PinoLogger` in `forRootAsync`, and pass that as `logger`.
 *
 * @param logger The logger, such as `new Logger("Jobs")`.
 * @returns The value for the option `logger`.
 * @throws {TypeError} If `logger` lacks one of the methods `log`, `warn` and `error`.
 */
export function nestLogger(logger: NestLoggerService): Logger {
  if (![logger?.log, logger?.warn, logger?.error].every((method) => typeof method === "function")) {
    const must = 'an object with log, warn and error, such as new Logger("Jobs")';
    throw new TypeError(`Cannot use the logger: the argument of nestLogger() must be ${must}, got ${describe(logger)}`);
  }
  // Nest gets the message alone, because it prints each further argument as an entry of its own.
  const to = (method: keyof NestLoggerService) => (message: string, ...details: unknown[]): void => {
    logger[method]?.(message + framesIn(details));
  };
  return { debug: to("debug"), info: to("log"), warn: to("warn"), error: to("error") };
}

/**
 * Returns the stack in a line's fields without its first line, which the message already quotes. The fields have no
 * stack if the message has all of it. See `../base/log/journal.ts`.
 */
function framesIn(details: readonly unknown[]): string {
  const stack: unknown = Object(details.at(-1)).err?.stack;
  return typeof stack === "string" ? stack.replace(/^[^\n]*/u, "") : "";
}
