/**
 * Tells whether the application has taken a signal, so that it decides when the process ends.
 *
 * @module
 */

import type { EventEmitter } from "node:events";
import process from "node:process";
import { soon } from "../../base/soon.ts";

/** Marks the listeners of this library, of which a process may load several copies. */
export const OURS = Symbol.for("@polis/democracy/signal-listener");

/** The application's listeners for one signal. */
export interface Listeners {
  /** Whether one gets the signal that is now being emitted. */
  isHandled(): boolean;
  /** Whether one is there, or has left with the latest signal and not raised it again. */
  isTaken(): boolean;
  stop(): void;
}

/**
 * Keeps a listener in front of the application's, which may exit at once, or be gone by the time the member closes if
 * they were added with `once`.
 */
export function watchListeners(name: NodeJS.Signals, onSignal: () => void): Listeners {
  let [hasCome, hasJustLeft, isTaken] = [false, false, false];
  let stopWatchingRaises: (() => void) | undefined;
  const note = (): void => {
    hasJustLeft = isTaken = true;
    stopWatchingRaises ??= watchRaises(() => isTaken = false);
    soon(() => {
      // That listener does not handle the next signal, which it may have raised itself.
      hasJustLeft = false;
      // Deno also reports removals that no signal has caused.
      if (hasCome) return;
      stopWatchingRaises?.();
      stopWatchingRaises = undefined;
    });
  };
  const look = Object.assign((): void => {
    hasCome = true;
    onSignal();
    if (hasOwnListener(name)) note();
    else if (!hasJustLeft) isTaken = false;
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
  events.on(change, onChange);
  if (isDeno) process.on(name, look);
  else process.prependListener(name, look);
  return {
    isHandled: () => hasJustLeft || hasOwnListener(name),
    isTaken: () => isTaken || hasOwnListener(name),
    stop(): void {
      events.off(change, onChange).off(name, look);
      stopWatchingRaises?.();
    },
  };
}

/**
 * Calls `onRaise` when this process sends itself a signal, until the result is called. A runtime drops a pending
 * signal with its last listener, and has no other way to tell that one is pending.
 */
function watchRaises(onRaise: () => void): () => void {
  const { kill } = process;
  const watched = new Proxy(kill, {
    apply(target, self, args): unknown {
      const [pid, signal] = args;
      if ([process.pid, -process.pid, 0].includes(pid) && signal !== 0) onRaise();
      return Reflect.apply(target, self, args);
    },
  });
  Reflect.set(process, "kill", watched);
  return () => void (process.kill === watched && Reflect.set(process, "kill", kill));
}

function hasOwnListener(name: NodeJS.Signals): boolean {
  return process.listeners(name).filter((each) => !(OURS in each)).length > exitHooks();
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
export function isAwaited(name: NodeJS.Signals): boolean {
  return process.listenerCount(name) > exitHooks();
}
