/**
 * This library's listeners for a signal, and what can be known of the application's.
 *
 * @module
 */

import type { EventEmitter } from "node:events";
import process from "node:process";
import { soon } from "../../base/soon.ts";

/** Marks the listeners of this library, of which a process may load several copies. */
const OURS = Symbol.for("@polis/democracy/signal-listener");

const events: EventEmitter = process;

/** The moments at which the library looks at a signal. */
export interface SignalHandlers {
  /** Called before the application's listeners, which may exit at once. Deno calls it just before `onTurn`. */
  onArrival(): void;
  /** Called after the listeners that the application added before the member, and before its later ones. */
  onTurn(): void;
  /** Deno only: the application has removed a listener. It may be one of `once`, about to get a signal. */
  onRemoval(): void;
}

/** A pair of listeners for one signal, which can leave `process` and return. */
export class OurListeners {
  readonly #name: NodeJS.Signals;
  readonly #first: () => void;
  readonly #inTurn: () => void;
  readonly #stopFollowing: () => void;

  constructor(name: NodeJS.Signals, { onArrival, onTurn, onRemoval }: SignalHandlers) {
    this.#name = name;
    this.#first = Object.assign(() => onArrival(), { [OURS]: true });
    this.#inTurn = Object.assign(() => onTurn(), { [OURS]: true });
    // Deno calls listeners in the order in which they were added, even prepended ones.
    this.#stopFollowing = "Deno" in globalThis
      ? follow("removeListener", name, onRemoval)
      : follow("newListener", name, () => soon(() => this.#comeFirst()));
  }

  /** Listens, unless it does already. */
  add(): void {
    if (this.#isListening()) return;
    process.prependListener(this.#name, this.#first).on(this.#name, this.#inTurn);
  }

  /** Stops listening until the next {@linkcode add}. */
  remove(): void {
    if (this.#isListening()) process.off(this.#name, this.#first).off(this.#name, this.#inTurn);
  }

  /** Stops for good. */
  close(): void {
    this.#stopFollowing();
    this.remove();
  }

  /** The application may have called `removeAllListeners`, so `process` is asked each time. */
  #isListening(): boolean {
    return process.listeners(this.#name).includes(this.#first);
  }

  #comeFirst(): void {
    if (this.#isListening()) process.off(this.#name, this.#first).prependListener(this.#name, this.#first);
  }
}

/** Calls `onChange` when the application adds or removes a listener for the signal, until the result is called. */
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
 * Whether this library's listeners can leave while the application's run, although work is still ending. One of the
 * application's must keep a second signal from ending the process, so it must not have been added with `once`.
 */
export function mayLeaveDuringWork(name: NodeJS.Signals): boolean {
  // Bun's `rawListeners` shows both kinds alike. signal-exit might find itself alone, and run its hooks too early.
  if ("Bun" in globalThis || countExitHooks() > 0) return false;
  return events.rawListeners(name).some((each) => !(OURS in each) && !("listener" in each));
}

/** Whether the application or any copy of this library listens for the signal. */
export function hasAnyListener(name: NodeJS.Signals): boolean {
  return process.listenerCount(name) > countExitHooks();
}

/**
 * Counts the listeners of the package signal-exit, versions 4 and 3. They do not count as the application's, because
 * they act only if they are alone: they run their hooks, and end the process. That happens after the members' close.
 */
function countExitHooks(): number {
  const emitters = [
    Reflect.get(globalThis, Symbol.for("signal-exit emitter")),
    Reflect.get(process, "__signal_exit_emitter__"),
  ];
  return emitters.reduce((sum, emitter) => sum + (Number(emitter?.count) || 0), 0);
}
