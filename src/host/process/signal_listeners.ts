/**
 * Adds and removes this library's listener for a signal, and counts those of the application.
 *
 * @module
 */

import type { EventEmitter } from "node:events";
import process from "node:process";
import { soon } from "../../base/soon.ts";
import { IS_BUN, IS_DENO } from "../../base/runtime.ts";

/** Marks the listeners of this library, of which a process may load several copies. */
const OURS = Symbol.for("@polis/democracy/signal-listener");

const events: EventEmitter = process;

/** The callbacks by which the library learns of a signal. */
export interface SignalHandlers {
  /**
   * Called before the application's listeners, which may exit at once. Deno cannot put a listener first, so there it is
   * called after those that the application added before it created the member.
   */
  onArrival(): void;
  /**
   * Deno only: called when the application has removed a listener. That may mean that a signal is being delivered,
   * because a `once` listener is removed just before it is called.
   */
  onRemoval(): void;
}

/** The library's listener for one signal, at the front of the list. It can be removed from `process` and added again. */
export class OurListener {
  readonly #name: NodeJS.Signals;
  readonly #listener: () => void;
  readonly #stopFollowing: () => void;

  constructor(name: NodeJS.Signals, { onArrival, onRemoval }: SignalHandlers) {
    this.#name = name;
    this.#listener = Object.assign(() => onArrival(), { [OURS]: true });
    // Outside Deno, `#listener` moves back to the front whenever the application adds a listener. Deno calls listeners in
    // the order in which they were added, even prepended ones, so there the removals are reported instead.
    this.#stopFollowing = IS_DENO
      ? follow("removeListener", name, onRemoval)
      : follow("newListener", name, () => soon(() => this.#comeFirst()));
  }

  /** Adds the listener, unless it is in place. */
  add(): void {
    if (!this.#isListening()) process.prependListener(this.#name, this.#listener);
  }

  /** Stops listening until the next {@linkcode add}. */
  remove(): void {
    if (this.#isListening()) process.off(this.#name, this.#listener);
  }

  /** Removes the listener, and stops watching the application's. */
  close(): void {
    this.#stopFollowing();
    this.remove();
  }

  /** The application may have called `removeAllListeners`, so `process` is asked each time. */
  #isListening(): boolean {
    return process.listeners(this.#name).includes(this.#listener);
  }

  #comeFirst(): void {
    if (process.listeners(this.#name).indexOf(this.#listener) > 0) {
      process.off(this.#name, this.#listener).prependListener(this.#name, this.#listener);
    }
  }
}

/**
 * Calls `onChange` when the application adds or removes a listener for the signal. Returns a function that stops this.
 */
function follow(change: "newListener" | "removeListener", name: NodeJS.Signals, onChange: () => void): () => void {
  const follower = (event: string | symbol, listener: object): void => {
    if (event === name && !(OURS in listener)) onChange();
  };
  events.on(change, follower);
  return () => void events.off(change, follower);
}

/** Counts the application's listeners for the signal. */
export function countOwnListeners(name: NodeJS.Signals): number {
  return Math.max(0, process.listeners(name).filter((each) => !(OURS in each)).length - countExitHooks());
}

/**
 * Whether the library may remove its listeners while the application's listeners run, although a member's work has not
 * ended. The application needs a listener that stays in place meanwhile, so not one of `once`. Otherwise a second
 * signal would find no listener and kill the process.
 */
export function mayLeaveDuringWork(name: NodeJS.Signals): boolean {
  // Bun's `rawListeners` does not mark the listeners of `once`. And without the library's listeners, the package
  // signal-exit might find no other listener, and end the process during the work.
  if (IS_BUN || countExitHooks() > 0) return false;
  return events.rawListeners(name).some((each) => !(OURS in each) && !("listener" in each));
}

/** Whether the application or any copy of this library listens for the signal. */
export function hasAnyListener(name: NodeJS.Signals): boolean {
  return process.listenerCount(name) > countExitHooks();
}

/**
 * Counts the listeners of the package signal-exit, versions 4 and 3. They do not count as the application's, because
 * they act only if the signal has no other listener. They then run the package's hooks and end the process, which
 * happens when this library raises the signal after the members have closed.
 */
function countExitHooks(): number {
  const emitters = [
    Reflect.get(globalThis, Symbol.for("signal-exit emitter")),
    Reflect.get(process, "__signal_exit_emitter__"),
  ];
  return emitters.reduce((sum, emitter) => sum + (Number(emitter?.count) || 0), 0);
}
