/**
 * Terminal output.
 *
 * A command prints either a _result_, which it must deliver whole before it exits, or a _log_, whose reader must not
 * hold it up.
 *
 * @module
 */

import process from "node:process";
import { onAbort } from "../../base/abort.ts";
import { SYSTEM_CLOCK } from "../../base/clock.ts";
import { codeOf, isError } from "../../base/error_code.ts";
import { escapeUnprintable } from "../../base/printable.ts";
import { endsWithin } from "../../base/waits.ts";
import { Outlet } from "./outlet.ts";
import { withoutQuotedSecrets } from "../errors/passwords.ts";

/** How long the exit waits for the reader of a log, in ms. */
const LOG_WAIT = 1000;

/** The codes of a write whose reader has left, as in `democracy join | head`: of a pipe, a socket, and on Windows. */
const READER_LEFT: readonly unknown[] = ["EPIPE", "ECONNRESET", "EOF"];

const stdout = new Outlet("stdout");
// A failure of stderr cannot be reported, and is no reason to stop a member or the command of `exec`.
const stderr = new Outlet("stderr");
let isLog = false;

/** Aborts when stdout has failed, or its reader has left. */
export const stdoutEnded: AbortSignal = stdout.failed;

onAbort(stdoutEnded, () => {
  if (hasStdoutFailed()) complainOf(stdoutEnded.reason, "Cannot write to stdout");
});

function hasStdoutFailed(): boolean {
  const code = codeOf(stdoutEnded.reason);
  // A terminal that was closed gives EIO.
  return stdoutEnded.aborted && !READER_LEFT.includes(code) && !(code === "EIO" && isTerminal());
}

/** Makes the command's output a log, until {@linkcode finishOutput}. */
export function beginLog(): void {
  isLog = true;
}

/** Waits until the process may exit. Resolves with false if stdout has failed. */
export async function finishOutput(): Promise<boolean> {
  // A failure of stdout adds a line to stderr.
  const written = stdout.written().then(() => stderr.written());
  await (isLog ? endsWithin(written, LOG_WAIT, SYSTEM_CLOCK) : written);
  isLog = false;
  return !hasStdoutFailed();
}

function writeTo(outlet: Outlet, text: string): void {
  if (isLog) outlet.writeInBackground(text);
  else outlet.write(text);
}

/** Writes text to stdout as it is. After a failure it writes nothing, so that the output has no gap. */
export function writeOut(text: string): void {
  if (!stdoutEnded.aborted) writeTo(stdout, text);
}

/** Writes text to stderr as it is. */
export function writeErr(text: string): void {
  writeTo(stderr, text);
}

/** Whether stdout is a terminal. */
export function isTerminal(): boolean {
  return process.stdout.isTTY === true;
}

/** Writes lines to stdout with control characters escaped. */
export function say(...lines: readonly string[]): void {
  writeOut(lines.map((line) => `${escapeUnprintable(line)}\n`).join(""));
}

/** Writes a diagnostic to stderr. Continuation lines are indented so that they cannot pass for separate messages. */
export function complain(message: string): void {
  writeErr(`democracy: ${withoutQuotedSecrets(message).split("\n").map(escapeUnprintable).join("\n  ")}\n`);
}

const known = new WeakSet<Error>();

/** Keeps {@linkcode complainOf} from printing an error that the log has shown. */
export function noteReported(error: Error): void {
  known.add(error);
}

/** Writes an error and its context to stderr. Each Error is printed once, even if several callers report it. */
export function complainOf(error: unknown, about?: string): void {
  if (!isError(error)) return complain([about, String(error)].filter(Boolean).join(": "));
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
  const release = (): void => {
    for (const [name, handler] of handlers) process.off(name, handler);
  };
  return { received, name: () => first, release };
}
