/**
 * Terminal output.
 *
 * @module
 */

import process from "node:process";
import { escapeUnprintable } from "../base/printable.ts";
import { withoutQuotedSecrets } from "./passwords.ts";

/** Whether stdout is a terminal. */
export function isTerminal(): boolean {
  return process.stdout.isTTY === true;
}

/** Writes lines to stdout with control characters escaped. */
export function say(...lines: readonly string[]): void {
  process.stdout.write(lines.map((line) => `${escapeUnprintable(line)}\n`).join(""));
}

/** Writes a diagnostic to stderr. Continuation lines are indented so that they cannot pass for separate messages. */
export function complain(message: string): void {
  process.stderr.write(`democracy: ${withoutQuotedSecrets(message).split("\n").map(escapeUnprintable).join("\n  ")}\n`);
}

const known = new WeakSet<Error>();

/** Writes an error and its context to stderr. Each Error is printed once, even if several callers report it. */
export function complainOf(error: unknown, about?: string): void {
  if (!(error instanceof Error)) return complain([about, String(error)].filter(Boolean).join(": "));
  if (known.has(error)) return;
  known.add(error);
  // The library's warnings already quote their cause.
  complain(about?.endsWith(error.message) ? about : [about, error.message].filter(Boolean).join(": "));
}

/** A pending wait for a termination signal. */
export interface EndingSignal {
  /** Resolves with the signal's name. */
  readonly received: Promise<string>;
  /** Returns the signal's name once it has been received. */
  readonly name: () => string | undefined;
  /** Stops waiting. */
  readonly release: () => void;
}

/** Waits for a termination signal. */
export function endingSignal(): EndingSignal {
  const names = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  const handlers = new Map<typeof names[number], () => void>();
  let first: string | undefined;
  const received = new Promise<string>((resolve) => {
    for (const name of names) {
      handlers.set(name, () => {
        first ??= name;
        resolve(name);
      });
    }
  });
  for (const [name, handler] of handlers) process.on(name, handler);
  // The reader closed the pipe, as in `democracy join | head`.
  const closed = (): void => process.exit(0);
  process.stdout.on("error", closed);
  const release = (): void => {
    for (const [name, handler] of handlers) process.off(name, handler);
    process.stdout.off("error", closed);
  };
  return { received, name: () => first, release };
}
