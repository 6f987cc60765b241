/**
 * Signals that are forwarded to the command.
 *
 * @module
 */

import { constants } from "node:os";
import process from "node:process";

/** Signals that ask the command, and then this program, to stop. */
export const ENDING_SIGNALS = ["SIGINT", "SIGTERM", "SIGQUIT"] as const;

/** One of {@linkcode ENDING_SIGNALS}. */
export type EndingSignal = typeof ENDING_SIGNALS[number];

/** Signals that concern only the command. */
const OTHER_SIGNALS = ["SIGHUP", "SIGUSR1", "SIGUSR2", "SIGWINCH"] as const;

/** All forwarded signals. */
export const GUARDED_SIGNALS = [...ENDING_SIGNALS, ...OTHER_SIGNALS] as const;

/** Whether the signal is one of {@linkcode ENDING_SIGNALS}. */
export function isEnding(signal: string): boolean {
  return ENDING_SIGNALS.some((name) => name === signal);
}

/** Returns the shell exit code for a program terminated by a signal: 128 plus the signal number. */
export function exitCodeOf(signal: string): number {
  const numbers: Readonly<Record<string, number>> = constants.signals;
  return 128 + (numbers[signal] ?? 0);
}

/**
 * Signals a process, or with a negative `pid` a group. Returns false if it has ended or is another user's. Signal 0
 * only checks that.
 */
export function trySignal(pid: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, name);
  } catch {
    return false;
  }
}
