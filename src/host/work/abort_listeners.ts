/**
 * Lets a hand-over wait for the promises of the application's abort listeners, which an `EventTarget` would drop.
 *
 * @module
 */

/** Calls a listener, and keeps track of its promise. */
type Follow = (listener: () => unknown) => unknown;

const followers = new WeakMap<AbortSignal, Follow>();
/** Each listener has one wrapper, so that the signal still ignores a duplicate, and can remove it. */
const wrappers = new WeakMap<object, EventListener>();
/** What the application has assigned to `onabort`. */
const handlers = new WeakMap<AbortSignal, unknown>();

/** Passes the calls of all listeners that this signal gets from now on through `follow`. */
export function followListeners(signal: AbortSignal, follow: Follow): void {
  followers.set(Object.defineProperties(signal, WRAPPING), follow);
}

/** Anything but a listener is returned as it is, for the signal to refuse or ignore. */
function wrapperOf(listener: EventListenerOrEventListenerObject): EventListenerOrEventListenerObject {
  if (Object(listener) !== listener) return listener;
  const known = wrappers.get(listener);
  if (known !== undefined) return known;
  function wrapper(this: AbortSignal, event: Event): unknown {
    return followers.get(this)!(() =>
      typeof listener === "function" ? listener.call(this, event) : listener.handleEvent(event)
    );
  }
  // For the option `signal` of a listener, the runtime itself passes the wrapper to `removeEventListener`.
  wrappers.set(listener, wrapper).set(wrapper, wrapper);
  return wrapper;
}

function wrapping(method: "addEventListener" | "removeEventListener"): PropertyDescriptor {
  return {
    configurable: true,
    writable: true,
    value(this: AbortSignal, type: string, listener: EventListener, ...options: unknown[]): void {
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
      handlers.set(this, handler);
      // Some runtimes add the handler through `addEventListener`, which must not follow its promise a second time.
      const call = (event: Event): void => void (wrapperOf(handler) as EventListener).call(this, event);
      Reflect.set(Object.getPrototypeOf(this), "onabort", typeof handler === "function" ? call : null, this);
    },
  },
};
