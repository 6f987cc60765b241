/**
 * Lets a hand-over wait for the promises of the application's abort listeners, which an `EventTarget` would drop.
 *
 * A listener that is added after the abort is _late_, and is called too. Work adds its listener once it has opened
 * something, such as a connection, and the lead can end during any `await` before that.
 *
 * @module
 */

import { callListener, type Listener, listenerWrappers } from "../../base/listener_wrappers.ts";

/** Calls the listeners of one signal, and keeps track of their promises. */
export interface Follower {
  follow(listener: () => unknown): unknown;
  /** Must not call the listener at once, because the code that adds it may yet remove it. */
  followLate(listener: () => unknown): void;
}

const followers = new WeakMap<AbortSignal, Follower>();
const wrapperOf = listenerWrappers((signal: AbortSignal, listener, event) =>
  followers.get(signal)!.follow(() => call(signal, listener, event))
);
/** The late listeners that have been neither called nor removed. */
const lateListeners = new WeakMap<AbortSignal, Set<unknown>>();
/** The functions that the abort has called. None is called twice as a listener, even if the work adds it again. */
const called = new WeakMap<AbortSignal, WeakSet<object>>();
/** What the application has assigned to `onabort`. */
const handlers = new WeakMap<AbortSignal, unknown>();

/** Passes the calls of all listeners that this signal gets from now on through `follower`. */
export function followListeners(signal: AbortSignal, follower: Follower): void {
  followers.set(Object.defineProperties(signal, WRAPPING), follower);
}

/** Notes that this signal's abort calls a function. Returns false if it has done so before. */
export function isFirstCall(signal: AbortSignal, listener: object): boolean {
  const known = called.getOrInsertComputed(signal, () => new WeakSet());
  if (known.has(listener)) return false;
  known.add(listener);
  return true;
}

/** Lets the abort call a function once more. */
export function forgetCall(signal: AbortSignal, listener: object): void {
  called.get(signal)?.delete(listener);
}

function call(signal: AbortSignal, listener: Listener, event: Event): unknown {
  if (signal.aborted && event.type === "abort" && !isFirstCall(signal, listener)) return undefined;
  return callListener(signal, listener, event);
}

/** `until` is the listener's option `signal`, whose abort removes it. */
function addLate(signal: AbortSignal, listener: Listener, until?: AbortSignal): void {
  if (Object(listener) !== listener) return;
  const due = lateListeners.getOrInsertComputed(signal, () => new Set()).add(listener);
  const source = { value: signal };
  const event = Object.defineProperties(new Event("abort"), { target: source, currentTarget: source });
  followers.get(signal)!.followLate(() => due.delete(listener) && !until?.aborted && call(signal, listener, event));
}

function wrapping(method: "addEventListener" | "removeEventListener"): PropertyDescriptor {
  return {
    configurable: true,
    writable: true,
    value(this: AbortSignal, type: string, listener: EventListener, ...options: unknown[]): void {
      if (this.aborted && type === "abort") {
        if (method === "addEventListener") return addLate(this, listener, Object(options[0]).signal);
        lateListeners.get(this)?.delete(listener);
      }
      Object.getPrototypeOf(this)[method].call(this, type, wrapperOf(listener), ...options);
    },
  };
}

const WRAPPING: PropertyDescriptorMap = {
  addEventListener: wrapping("addEventListener"),
  removeEventListener: wrapping("removeEventListener"),
  onabort: {
    configurable: true,
    get(this: AbortSignal): unknown {
      return handlers.get(this) ?? null;
    },
    set(this: AbortSignal, handler: EventListener): void {
      lateListeners.get(this)?.delete(handlers.get(this));
      handlers.set(this, handler);
      if (this.aborted && typeof handler === "function") return addLate(this, handler);
      // Some runtimes add the handler through `addEventListener`, which must not follow its promise a second time.
      const direct = (event: Event): void => void wrapperOf(handler).call(this, event);
      Reflect.set(Object.getPrototypeOf(this), "onabort", typeof handler === "function" ? direct : null, this);
    },
  },
};
