/**
 * Wraps the listeners of an `EventTarget`, which would drop the promises that they return.
 *
 * @module
 */

/** A function, or an object with `handleEvent`. */
export type Listener = EventListenerOrEventListenerObject;

/** Calls a listener as its target would, and returns its result. */
export function callListener(target: unknown, listener: Listener, event: Event): unknown {
  return typeof listener === "function" ? listener.call(target, event) : listener.handleEvent(event);
}

/**
 * Returns a function that gives the wrapper of a listener. The wrapper calls `handle` in place of the listener.
 *
 * Each listener has one wrapper, so that the target still ignores a duplicate, and can remove it. Anything but a
 * listener is returned as it is, for the target to refuse or ignore.
 */
export function listenerWrappers<Target>(
  handle: (target: Target, listener: Listener, event: Event) => unknown,
): <Given extends Listener | null>(listener: Given) => Given | EventListener {
  const wrappers = new WeakMap<object, EventListener>();
  return (listener) => {
    if (listener === null || Object(listener) !== listener) return listener;
    return wrappers.getOrInsertComputed(listener, () => {
      function wrapper(this: Target, event: Event): unknown {
        return handle(this, listener!, event);
      }
      // For the option `signal` of a listener, the runtime itself passes the wrapper to `removeEventListener`.
      wrappers.set(wrapper, wrapper);
      return wrapper;
    });
  };
}
