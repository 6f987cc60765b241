/**
 * Closes members on a signal, then ends the process as the signal would have.
 *
 * @module
 */

import process from "node:process";
import { setTimeout } from "node:timers";
import { builtin } from "../base/builtin.ts";

type Close = (name: NodeJS.Signals) => Promise<void>;

/** How long to wait for a re-raised signal to end the process before exiting explicitly, in ms. */
const PATIENCE = 100;
/** PID 1 in a container is not terminated by unhandled signals. */
const PROCESS_ONE = 1;

/** Marks the listeners of this library, of which a process may load several copies. */
const OURS = Symbol.for("@polis/democracy/signal-listener");

const closings = new Map<NodeJS.Signals, Set<Close>>();
const handlers = new Map<NodeJS.Signals, () => void>();

/** Calls `close` on any of these signals. Returns a function that unregisters it. */
export function closeOn(signals: readonly NodeJS.Signals[], close: Close): () => void {
  for (const name of signals) {
    const known = closings.get(name);
    if (known === undefined) listen(name, new Set([close]));
    else known.add(close);
  }
  return () => {
    for (const name of signals) forget(name, close);
  };
}

function listen(name: NodeJS.Signals, closes: Set<Close>): void {
  closings.set(name, closes);
  const handler = Object.assign((): void => void end(name, [...closes]), { [OURS]: true });
  handlers.set(name, handler);
  // A listener that was added with `once` is gone after its turn, so this one has to come first.
  process.prependListener(name, handler);
}

function forget(name: NodeJS.Signals, close: Close): void {
  const closes = closings.get(name);
  if (closes?.delete(close) !== true || closes.size > 0) return;
  closings.delete(name);
  const handler = handlers.get(name);
  handlers.delete(name);
  if (handler !== undefined) process.off(name, handler);
}

async function end(name: NodeJS.Signals, closes: readonly Close[]): Promise<void> {
  const isHandled = process.listeners(name).some((listener) => !(OURS in listener));
  await Promise.all(closes.map((close) => close(name)));
  // If the application has its own handlers for the signal, leave the rest to them.
  if (isHandled || process.listenerCount(name) > 0) return;
  const exit = (): never => process.exit(128 + (builtin("node:os").constants.signals[name] ?? 0));
  if (process.pid === PROCESS_ONE) return exit();
  try {
    process.kill(process.pid, name);
  } catch {
    // Deno may not be allowed to send signals.
    exit();
  }
  setTimeout(exit, PATIENCE);
}
