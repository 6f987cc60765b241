/**
 * Lets the sender of an event see the promises of its listeners, which an `EventTarget` would drop. Only the listeners
 * of `resigned` are wrapped for that. See `farewells.ts`.
 *
 * @module
 */

import type { Callback } from "./audience.ts";

/** Calls a listener, and keeps track of its promise. */
export type Follow = (listener: () => unknown) => void;

const followers = new WeakMap<Event, Follow>();
/** Each listener has one wrapper, so that the target still ignores a duplicate, and can remove it. */
const wrappers = new WeakMap<object, EventListener>();

/** Has the listeners of this event called through `follow`. */
export function followEvent(event: Event, follow: Follow): void {
  followers.set(event, follow);
}

/** Returns what to add to the target in place of this listener, or to remove from it. */
export function followed(name: string, callback: Callback): Callback {
  if (name !== "resigned" || callback === null || Object(callback) !== callback) return callback;
  return wrappers.getOrInsertComputed(callback, () => {
    function wrapper(this: unknown, event: Event): void {
      const call = (): unknown =>
        typeof callback === "function" ? callback.call(this, event) : callback!.handleEvent(event);
      if (followers.has(event)) followers.get(event)!(call);
      else call();
    }
    // For the option `signal` of a listener, the runtime itself passes the wrapper to `removeEventListener`.
    wrappers.set(wrapper, wrapper);
    return wrapper;
  });
}
