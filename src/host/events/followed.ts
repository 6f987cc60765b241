/**
 * Lets the sender of an event see the promises of its listeners, which an `EventTarget` would drop. Only the listeners
 * of `resigned` are wrapped for that. See `farewells.ts`.
 *
 * @module
 */

import { callListener, listenerWrappers } from "../../base/listener_wrappers.ts";
import type { Callback } from "./audience.ts";

/** Calls a listener, and keeps track of its promise. */
export type Follow = (listener: () => unknown) => void;

const followers = new WeakMap<Event, Follow>();
const wrapperOf = listenerWrappers((target, listener, event) => {
  const call = (): unknown => callListener(target, listener, event);
  if (followers.has(event)) followers.get(event)!(call);
  else call();
});

/** Has the listeners of this event called through `follow`. */
export function followEvent(event: Event, follow: Follow): void {
  followers.set(event, follow);
}

/** Returns what to add to the target in place of this listener, or to remove from it. */
export function followed(name: string, callback: Callback): Callback {
  return name === "resigned" ? wrapperOf(callback) : callback;
}
