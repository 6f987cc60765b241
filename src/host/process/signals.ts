/**
 * Closes members on a signal, then ends the process as the signal would have.
 *
 * @module
 */

import process from "node:process";
import { setTimeout } from "node:timers";
import { builtin } from "../../base/builtin.ts";
import { isAwaited, OURS, watchListeners } from "./signal_listeners.ts";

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

const SIGNAL_LOCK = "@polis/democracy/signal/";

interface Locks {
  request(name: string, options: { mode: "shared" | "exclusive" }, use: () => unknown): Promise<unknown>;
}

/** One member's use of its signals. */
export interface Watch {
  /** The signals that have come, even if the close has yet to begin. */
  readonly received: ReadonlySet<NodeJS.Signals>;
  /** Whether the application has taken one of them, and so will end the process itself. */
  isTaken(): boolean;
  stop(): void;
}

/** What all members share of one signal. */
interface Listening extends Omit<Watch, "received"> {
  /** The members' ways to close, with their `received`. */
  readonly closes: Map<Close, Set<NodeJS.Signals>>;
}

const listenings = new Map<NodeJS.Signals, Listening>();

/** Calls `close` on any of these signals. */
export function closeOn(signals: readonly NodeJS.Signals[], close: Close): Watch {
  const received = new Set<NodeJS.Signals>();
  for (const name of signals) {
    if (!listenings.has(name)) listenings.set(name, listen(name));
    listenings.get(name)!.closes.set(close, received);
  }
  return {
    received,
    isTaken: () => [...received].some((name) => listenings.get(name)?.isTaken()),
    stop: () => signals.forEach((name) => forget(name, close)),
  };
}

function listen(name: NodeJS.Signals): Listening {
  const closes = new Map<Close, Set<NodeJS.Signals>>();
  let firstAt: number | undefined;
  const others = watchListeners(name, () => closes.forEach((received) => received.add(name)));
  const handler = Object.assign((): void => {
    firstAt ??= performance.now();
    const isInsistent = name === "SIGINT" && performance.now() - firstAt >= INSISTENCE;
    const isHandled = others.isHandled();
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
  const stop = (): void => {
    others.stop();
    process.off(name, handler);
    release();
  };
  return { closes, isTaken: others.isTaken, stop };
}

function forget(name: NodeJS.Signals, close: Close): void {
  const listening = listenings.get(name);
  if (listening?.closes.delete(close) !== true || listening.closes.size > 0) return;
  listenings.delete(name);
  listening.stop();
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
