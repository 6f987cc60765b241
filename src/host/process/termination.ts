/**
 * Ends the process as a signal would have, once no thread has a member that is still closing.
 *
 * @module
 */

import process from "node:process";
import { setTimeout } from "node:timers";
import { builtin } from "../../base/builtin.ts";

/** How long to wait for a raised signal to end the process before exiting explicitly, in ms. */
const EXIT_DELAY = 100;

const SIGNAL_LOCK = "@polis/democracy/signal/";

interface Locks {
  request(name: string, options: { mode: "shared" | "exclusive" }, use: () => unknown): Promise<unknown>;
}

/**
 * Under `deno serve --parallel`, each thread is a main thread that gets the signals and can end the process. They share
 * Web Locks, which hold even while their thread is blocked.
 */
function locks(): Locks | undefined {
  return "Deno" in globalThis ? Object(globalThis).navigator?.locks : undefined;
}

/** Keeps other threads from ending the process on this signal, until the result is called. */
export function holdProcess(name: NodeJS.Signals): () => void {
  let release = (): void => {};
  const released = new Promise<void>((resolve) => release = resolve);
  void locks()?.request(SIGNAL_LOCK + name, { mode: "shared" }, () => released);
  return release;
}

/** Resolves once the threads that now hold the process have let go. */
export async function allReleased(name: NodeJS.Signals): Promise<void> {
  await locks()?.request(SIGNAL_LOCK + name, { mode: "exclusive" }, () => {});
}

/** Whether this is the first process of a container. The kernel drops a signal for which that has no listener. */
export function isProcessOne(): boolean {
  return process.pid === 1;
}

/** Gives the signal to the listeners of `process`, without sending it. */
export function emitSignal(name: NodeJS.Signals): void {
  process.emit(name, name);
}

/** Ends the process by the signal. `mayExit` allows an exit with the signal's code instead. */
export function terminate(name: NodeJS.Signals, mayExit: boolean): void {
  const exit = (): never => process.exit(128 + (builtin("node:os").constants.signals[name] ?? 0));
  // Deno's --watch fakes a SIGTERM before each restart, and a real one would end the watcher.
  const mayBeWatched = name === "SIGTERM" && "Deno" in globalThis;
  if ((mayExit && mayBeWatched) || isProcessOne()) return exit();
  try {
    process.kill(process.pid, name);
  } catch {
    // Deno may not be allowed to send signals.
    exit();
  }
  setTimeout(exit, EXIT_DELAY);
}
