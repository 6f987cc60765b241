/**
 * Closes members on a signal, then ends the process as the signal would have.
 *
 * @module
 */

import type { EventEmitter } from "node:events";
import process from "node:process";
import { setTimeout } from "node:timers";
import { builtin } from "../../base/builtin.ts";

/**
 * `isInsistent` means that a user has pressed Ctrl-C again, and no longer wants to wait. It resolves with whether
 * the process may exit with the signal's code instead of dying by it.
 */
type Close = (name: NodeJS.Signals, isInsistent: boolean) => Promise<boolean>;

/** How long to wait for a re-raised signal to end the process before exiting explicitly, in ms. */
const EXIT_DELAY = 100;
/** A launcher such as npm repeats Ctrl-C at once. One that comes this many ms later is the user's. */
const INSISTENCE = 1000;
/** PID 1 in a container is not terminated by unhandled signals. */
const PROCESS_ONE = 1;

/** Marks the listeners of this library, of which a process may load several copies. */
const OURS = Symbol.for("@polis/democracy/signal-listener");

const closings = new Map<NodeJS.Signals, Set<Close>>();
const callOffs = new Map<NodeJS.Signals, () => void>();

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
  let firstAt: number | undefined;
  const others = watchListeners(name);
  const handler = Object.assign((): void => {
    firstAt ??= performance.now();
    const isInsistent = name === "SIGINT" && performance.now() - firstAt >= INSISTENCE;
    const isHandled = others.hasJustLeft || hasOwnListener(name);
    const closed = Promise.all([...closes].map((close) => close(name, isInsistent)));
    void closed.then((mayExit) => isHandled || end(name, mayExit.includes(true)));
  }, { [OURS]: true });
  process.on(name, handler);
  callOffs.set(name, () => {
    others.stop();
    process.off(name, handler);
  });
}

/** Whether the application itself listens for the signal. */
function hasOwnListener(name: NodeJS.Signals): boolean {
  return process.listeners(name).filter((each) => !(OURS in each)).length > exitHooks();
}

/** Notices listeners that were added with `once`. One that runs earlier is gone by the time this library's does. */
function watchListeners(name: NodeJS.Signals): { hasJustLeft: boolean; stop(): void } {
  const note = (): void => {
    watch.hasJustLeft = true;
    setTimeout(() => watch.hasJustLeft = false).unref();
  };
  // Bun reports no removals, so a listener that stays in front of all others looks instead.
  const isBun = "Bun" in globalThis;
  const look = Object.assign((): void => void (hasOwnListener(name) && note()), { [OURS]: true });
  const comeFirst = (): void => void (closings.has(name) && process.off(name, look).prependListener(name, look));
  const onChange = (event: string | symbol, listener: object): void => {
    if (event !== name || OURS in listener) return;
    if (isBun) queueMicrotask(comeFirst);
    else note();
  };
  const events: EventEmitter = process;
  const change = isBun ? "newListener" : "removeListener";
  const stop = (): void => {
    events.off(change, onChange);
    if (isBun) events.off(name, look);
  };
  const watch = { hasJustLeft: false, stop };
  events.on(change, onChange);
  if (isBun) comeFirst();
  return watch;
}

function forget(name: NodeJS.Signals, close: Close): void {
  const closes = closings.get(name);
  if (closes?.delete(close) !== true || closes.size > 0) return;
  closings.delete(name);
  callOffs.get(name)?.();
  callOffs.delete(name);
}

/** Counts the listeners of the package signal-exit, versions 4 and 3. They end the process only if they are alone. */
function exitHooks(): number {
  const emitters = [
    Reflect.get(globalThis, Symbol.for("signal-exit emitter")),
    Reflect.get(process, "__signal_exit_emitter__"),
  ];
  return emitters.reduce((sum, emitter) => sum + (Number(emitter?.count) || 0), 0);
}

function end(name: NodeJS.Signals, mayExit: boolean): void {
  // The application has begun to listen since, or another copy of this library is still closing.
  if (process.listenerCount(name) > exitHooks()) return;
  const exit = (): never => process.exit(128 + (builtin("node:os").constants.signals[name] ?? 0));
  // Deno's --watch fakes a SIGTERM before each restart, and a real one would end the watcher.
  const mayBeWatched = name === "SIGTERM" && "Deno" in globalThis;
  if ((mayExit && mayBeWatched) || process.pid === PROCESS_ONE) return exit();
  try {
    process.kill(process.pid, name);
  } catch {
    // Deno may not be allowed to send signals.
    exit();
  }
  setTimeout(exit, EXIT_DELAY);
}
