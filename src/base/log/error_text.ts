/**
 * Errors as text, for loggers that do not format them.
 *
 * @module
 */

import { inspect } from "node:util";
import { codeOf, isError, messagesIn } from "../error_code.ts";
import { escapeUnprintable, isPrintable } from "../printable.ts";
import { withoutPasswords, withoutSecrets } from "../passwords.ts";

/** A line break or a tab, with the blank lines and the indentation after it. */
const BREAK = /[\t\r\n][\t\r\n ]*/u;

/**
 * Returns text as one line that is safe to log. Drivers break their messages into lines, so a line break or a tab
 * becomes a space. Any other unprintable character is escaped. Text from outside can thus never start a line of its own.
 */
export function asLogLine(text: string): string {
  if (isPrintable(text)) return text;
  return escapeUnprintable(text.split(BREAK).filter((part) => part !== "").join(" "));
}

/** Formats the message and its details as one line. */
export function inWords(message: string, details: readonly unknown[]): string {
  return asLogLine(
    details.length === 0 ? message : `${message}: ${details.map(wordsOf).map(withoutPasswords).join(", ")}`,
  );
}

/** Maximum depth of a logged cause chain. */
const MAX_CAUSES = 4;

/** Returns a failure, followed by its causes. */
function chainOf(failure: unknown): unknown[] {
  const chain: unknown[] = [failure];
  for (let error = failure; chain.length < MAX_CAUSES && isError(error); error = error.cause) {
    if (error.cause === undefined || chain.includes(error.cause)) break;
    chain.push(error.cause);
  }
  return chain;
}

/** The most characters of a printed value that are searched for secrets, and shown. */
const MAX_CONTENTS = 16_384;

/** Formats a value that is no error, without the secrets in it. It never throws. */
export function contentsOf(value: unknown): string {
  try {
    const printed = inspect(value, { depth: 4, breakLength: Infinity, compact: true });
    if (printed.length <= MAX_CONTENTS) return withoutSecrets(printed);
    // A URL that is cut before its "@" would show its password.
    return `${withoutSecrets(printed.slice(0, Math.max(0, printed.lastIndexOf(" ", MAX_CONTENTS))))} …`;
  } catch {
    return "an object that cannot be printed";
  }
}

function wordsOf(detail: unknown): string {
  if (typeof detail === "string") return detail;
  if (!isError(detail)) return contentsOf(detail);
  const words: string[] = [];
  for (const error of chainOf(detail).filter(isError)) {
    // A wrapping error often quotes its cause.
    if (!error.message || !words.some((said) => said.includes(error.message))) words.push(titleOf(error));
  }
  return words.join(", caused by ");
}

/** Formats a message, an error, its causes and their stacks. */
export function withStack(message: string, failure: unknown): string {
  return `${message}: ${stackOf(failure)}`;
}

/**
 * Formats a failure and its causes, with their stacks. Every line after the first is indented, so that none can be
 * mistaken for a log message of its own.
 */
function stackOf(failure: unknown): string {
  return chainOf(failure).flatMap((error, index) => {
    const lead = index === 0 ? "" : "  caused by ";
    return isError(error) ? [lead + titleOf(error), ...framesOf(error)] : [lead + wordsOf(error)];
  }).map(withoutPasswords).map(asLogLine).join("\n");
}

/**
 * Returns an error's name and message. A failed connection to a host name with several addresses is an AggregateError
 * without a message, so the messages of its inner errors are used.
 */
function titleOf(error: Error): string {
  return error.message ? String(error) : [error.name, ...messagesIn(error)].join(": ");
}

function framesOf({ stack, message }: Error): string[] {
  // The message may quote another stack, such as that of a child process. Remove it, so that those lines do not count
  // as this error's frames.
  const lines = String(stack).replace(String(message).includes("\n") ? message : "", "").split("\n");
  return lines.filter((line) => /^ +at /u.test(line));
}

/**
 * Returns an error as plain data. The error itself is unfit for a JSON logger: JSON drops its message, and an HTTP
 * client attaches cyclic objects and credentials to it.
 */
export function plainError(error: unknown, hasStack: boolean): object {
  if (!isError(error)) return { type: typeof error, message: withoutPasswords(wordsOf(error)) };
  const code = codeOf(error);
  return {
    type: error.name,
    message: messagesIn(error).map(withoutPasswords).join(": "),
    ...code !== undefined && { code },
    ...hasStack && { stack: stackOf(error) },
  };
}
