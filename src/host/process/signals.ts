/**
 * Closes members on a signal, then ends the process as the signal would have.
 *
 * @module
 */

import type { EventEmitter } from "node:events";
import process from "node:process";
import { setTimeout } from "node:timers";
import { builtin } from "../../base/builtin.ts";
import { soon } from "../../base/soon.ts";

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
const SIGNAL_LOCK = "@polis/democracy/signal/";

interface Locks {
  request(name: string, options: { mode: "shared" | "exclusive" }, use: () => unknown): Promise<unknown>;
}

/** One member's use of its signals. */
export interface Watch {
  /** The signals that have come, even if the close has yet to begin. */
  readonly received: ReadonlySet<NodeJS.Signals>;
  stop(): void;
}

/** For each signal, the members' ways to close, with their `received`. */
const closings = new Map<NodeJS.Signals, Map<Close, Set<NodeJS.Signals>>>();
const callOffs = new Map<NodeJS.Signals, () => void>();

/** Calls `close` on any of these signals. */
export function closeOn(signals: readonly NodeJS.Signals[], close: Close): Watch {
  const received = new Set<NodeJS.Signals>();
  for (const name of signals) {
    if (!closings.has(name)) listen(name);
    closings.get(name)!.set(close, received);
  }
  return { received, stop: () => signals.forEach((name) => forget(name, close)) };
}

function listen(name: NodeJS.Signals): void {
  const closes = new Map<Close, Set<NodeJS.Signals>>();
  closings.set(name, closes);
  let firstAt: number | undefined;
  const others = watchListeners(name, () => closes.forEach((received) => received.add(name)));
  const handler = Object.assign((): void => {
    firstAt ??= performance.now();
    const isInsistent = name === "SIGINT" && performance.now() - firstAt >= INSISTENCE;
    const isHandled = others.hasJustLeft || hasOwnListener(name);
    const closed = Promise.all([...closes.keys()].map((close) => close(name, isInsistent)));
    if (isHandled) return;
    // A thread that begins to listen later has missed this signal, and would never let go.
    const released = allReleased(name);
    void closed.then((mayExit) => {
      if (!isAwaited(name)) void released.then(() => end(name, mayExit.includes(true)));
    });
  }, { [OURS]: true });
  process.on(name, handler);
  const release = holdProcess(name);
  callOffs.set(name, () => {
    others.stop();
    process.off(name, handler);
    release();
  });
}

/** Whether the application itself listens for the signal. */
export function hasOwnListener(name: NodeJS.Signals): boolean {
  return process.listeners(name).filter((each) => !(OURS in each)).length > exitHooks();
}

/**
 * Keeps a listener in front of the application's, which may exit at once, or be gone by the time the member closes if
 * they were added with `once`.
 */
function watchListeners(name: NodeJS.Signals, onSignal: () => void): { hasJustLeft: boolean; stop(): void } {
  const note = (): void => {
    watch.hasJustLeft = true;
    // That listener does not handle the next signal, which it may have raised itself.
    soon(() => watch.hasJustLeft = false);
  };
  const look = Object.assign((): void => {
    onSignal();
    if (hasOwnListener(name)) note();
  }, { [OURS]: true });
  const comeFirst = (): void => {
    // After `removeAllListeners`, it would swallow the signal.
    if (process.listeners(name).includes(look)) process.off(name, look).prependListener(name, look);
  };
  // Deno calls even a prepended listener last, so there the removal of an earlier one has to tell.
  const isDeno = "Deno" in globalThis;
  const onChange = (event: string | symbol, listener: object): void => {
    if (event !== name || OURS in listener) return;
    if (isDeno) note();
    else soon(comeFirst);
  };
  const events: EventEmitter = process;
  const change = isDeno ? "removeListener" : "newListener";
  const stop = (): void => void events.off(change, onChange).off(name, look);
  const watch = { hasJustLeft: false, stop };
  events.on(change, onChange);
  if (isDeno) process.on(name, look);
  else process.prependListener(name, look);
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

/** Whether the application has begun to listen since the signal, or another copy of this library is still closing. */
function isAwaited(name: NodeJS.Signals): boolean {
  return process.listenerCount(name) > exitHooks();
}

/**
 * Under `deno serve --parallel`, each thread is a main thread that gets the signals and can end the process. They share
 * Web Locks, which hold even while their thread is blocked.
 */
function locks(): Locks | undefined {
  return "Deno" in globalThis ? Object(globalThis).navigator?.locks : undefined;
}

/** Keeps other threads from ending the process on this signal, until the result is called. */
function holdProcess(name: NodeJS.Signals): () => void {
  let release = (): void => {};
  const released = new Promise<void>((resolve) => release = resolve);
  void locks()?.request(SIGNAL_LOCK + name, { mode: "shared" }, () => released);
  return release;
}

/** Resolves once the threads that now hold the process have let go. */
async function allReleased(name: NodeJS.Signals): Promise<void> {
  await locks()?.request(SIGNAL_LOCK + name, { mode: "exclusive" }, () => {});
}

function end(name: NodeJS.Signals, mayExit: boolean): void {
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
