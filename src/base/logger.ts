/**
 * Logging.
 *
 * @module
 */

import { getLogger, inspectLogger, type Logger as LogTapeLogger } from "@logtape/logtape";
import { inspect } from "node:util";
import { escapeUnprintable } from "./printable.ts";

/**
 * A logger. Both `console` and `@std/log` loggers satisfy this interface.
 *
 * `details` are related values, such as an Error. The message already includes them as text, so a logger may ignore
 * them. A console is the exception: it prints details itself, so its messages omit them. A failed job has
 * no details, because its message includes the stack, which some loggers would print again.
 *
 * @example
 * ```ts
 * import type { Logger } from "./logger.ts";
 *
 * const logger: Logger = console;
 * logger.info("Ready");
 * ```
 */
export interface Logger {
  /**
   * Logs details for troubleshooting.
   *
   * @param message The text to log.
   * @param details Related values.
   */
  debug(message: string, ...details: unknown[]): void;
  /**
   * Logs normal activity, such as elections and membership changes.
   *
   * @param message The text to log.
   * @param details Related values.
   */
  info(message: string, ...details: unknown[]): void;
  /**
   * Logs a problem that the library can tolerate.
   *
   * @param message The text to log.
   * @param details Related values.
   */
  warn(message: string, ...details: unknown[]): void;
  /**
   * Logs a problem that needs intervention.
   *
   * @param message The text to log.
   * @param details Related values.
   */
  error(message: string, ...details: unknown[]): void;
}

const LEVELS = ["debug", "info", "warn", "error"] as const;

type Level = typeof LEVELS[number];

const CATEGORY = ["democracy"];

/** The library's internal logger. */
export interface Journal extends Logger {
  /** Whether warnings and errors go to the console only because no logging is configured. */
  isFallback(): boolean;
  /** Warns of an error in the application's code, so that its stack and its causes appear once. */
  warnWithStack(message: string, error: unknown): void;
}

/** Logs to LogTape, or to the console while LogTape is unconfigured. */
class DefaultLogger implements Journal {
  readonly #target = getLogger(CATEGORY);

  debug(message: string, ...details: unknown[]): void {
    this.#log("debug", message, details);
  }

  info(message: string, ...details: unknown[]): void {
    this.#log("info", message, details);
  }

  warn(message: string, ...details: unknown[]): void {
    this.#log("warn", message, details);
  }

  error(message: string, ...details: unknown[]): void {
    this.#log("error", message, details);
  }

  warnWithStack(message: string, error: unknown): void {
    if (this.isFallback()) toConsole("warn", withStack(message, error));
    else this.warn(message, error);
  }

  isFallback(): boolean {
    if (inspectLogger(CATEGORY).source !== "unconfigured") return false;
    return ![this.#target, getLogger(["logtape", "meta"])].some((logger) => mayHaveSink(logger, "fatal"));
  }

  #log(level: Level, message: string, details: readonly unknown[]): void {
    const isTrouble = level === "warn" || level === "error";
    // A hand-over logs hundreds of events, and isFallback() is slow.
    if (!isTrouble && !mayHaveSink(this.#target, level)) return;
    if (!this.isFallback()) {
      const names = details.map((_, index) => `detail${index + 1}`);
      const properties = Object.fromEntries(names.map((name, index) => [name, details[index]]));
      this.#target[level](template(escapeUnprintable(message), names), properties);
    } else if (isTrouble) {
      toConsole(level, inWords(message, details));
    }
  }
}

function toConsole(level: Level, text: string): void {
  console[level](`democracy: ${text}`);
}

/**
 * Detects configuration by another copy of LogTape, since all copies share their loggers. Versions before 2.4 do not
 * mark loggers as configured, but they always give the meta logger a sink. Versions before 2.0 do not expose sinks at
 * all.
 */
function mayHaveSink(logger: Partial<LogTapeLogger>, level: "debug" | "info" | "fatal"): boolean {
  return logger.isEnabledFor?.(level) ?? true;
}

/**
 * Returns the default logger, which uses the LogTape category `democracy`. While LogTape is unconfigured, warnings and
 * errors go to the console, as single lines except for a stack, and other levels are discarded.
 */
export function defaultLogger(): Logger {
  return new DefaultLogger();
}

/** Wraps a logger so that no details are lost and control characters from the network are escaped. */
export function journalOf(logger: Logger): Journal {
  if (logger instanceof DefaultLogger) return logger;
  const method = isConsole(logger)
    ? (level: Level) => (message: string, ...details: unknown[]): void => {
      // A console treats the first of several arguments as a format string, so `fe80::1%d0` would format an Error as a
      // number.
      const plain = escapeUnprintable(message);
      logger[level](details.length === 0 ? plain : plain.replaceAll("%", "%%"), ...details);
    }
    : (level: Level) => (message: string, ...details: unknown[]): void => {
      logger[level](inWords(message, details), ...details);
    };
  return {
    debug: method("debug"),
    info: method("info"),
    warn: method("warn"),
    error: method("error"),
    isFallback: () => false,
    warnWithStack: isConsole(logger) ? method("warn") : (message, error) => logger.warn(withStack(message, error)),
  };
}

/** Whether the logger is the global console, a Node `Console` or a test double. */
function isConsole(logger: Logger): boolean {
  return logger === console || ("table" in logger && "groupEnd" in logger);
}

/** Escapes braces, which LogTape reads as placeholders. Messages may quote user or peer input. */
function template(message: string, names: readonly string[]): string {
  if (names.length === 0 && !message.includes("{")) return message;
  const escaped = message.replaceAll("{", "{{").replaceAll("}", "}}");
  return [escaped, ...names.map((name) => `{${name}}`)].join(" ");
}

/** Formats the message and its details as one line. */
function inWords(message: string, details: readonly unknown[]): string {
  return escapeUnprintable(details.length === 0 ? message : `${message}: ${details.map(wordsOf).join(", ")}`);
}

/** Maximum depth of a logged cause chain. */
const MOST_CAUSES = 4;

function wordsOf(detail: unknown): string {
  if (typeof detail === "string") return detail;
  if (!(detail instanceof Error)) return inspect(detail, { depth: 4, breakLength: Infinity, compact: true });
  const words: string[] = [];
  for (let error: unknown = detail; words.length < MOST_CAUSES && error instanceof Error; error = error.cause) {
    const text = String(error);
    // A wrapping error often quotes its cause.
    if (!words.some((said) => said.includes(error.message))) words.push(text);
  }
  return words.join(", caused by ");
}

/** Formats an error with its causes and their stacks. Later lines are indented, so that none can pass for a message. */
function withStack(message: string, failure: unknown): string {
  const chain: unknown[] = [failure];
  for (let error = failure; chain.length < MOST_CAUSES && error instanceof Error; error = error.cause) {
    if (error.cause === undefined || chain.includes(error.cause)) break;
    chain.push(error.cause);
  }
  return chain.flatMap((error, index) => {
    const lead = index === 0 ? `${message}:` : "  caused by";
    return error instanceof Error ? [`${lead} ${String(error)}`, ...framesOf(error)] : [`${lead} ${wordsOf(error)}`];
  }).map(escapeUnprintable).join("\n");
}

function framesOf({ stack, message }: Error): string[] {
  // A message may quote another stack, such as that of a child process.
  const lines = String(stack).replace(String(message).includes("\n") ? message : "", "").split("\n");
  return lines.filter((line) => /^ +at /u.test(line));
}

/** Whether a value implements {@linkcode Logger}. */
export function isLogger(value: unknown): value is Logger {
  if (typeof value !== "object" || value === null) return false;
  return LEVELS.every((level) => level in value && typeof (value as Record<string, unknown>)[level] === "function");
}
