/**
 * Signals that are forwarded to the command.
 *
 * @module
 */

import { constants } from "node:os";

/** Signals that are expected to terminate the command and then this program. */
export const ENDING_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

/** Other signals that the command may handle. */
export const OTHER_SIGNALS = ["SIGUSR1", "SIGUSR2", "SIGWINCH"] as const;

/** All forwarded signals. */
export const GUARDED_SIGNALS = [...ENDING_SIGNALS, ...OTHER_SIGNALS] as const;

/** Returns the shell exit code for a program terminated by a signal: 128 plus the signal number. */
export function exitCodeOf(signal: string): number {
  const numbers: Readonly<Record<string, number>> = constants.signals;
  return 128 + (numbers[signal] ?? 0);
}
