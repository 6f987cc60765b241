/**
 * Tells the web page and the command's output of each removed peer, and whether it has said that it leaves. The value
 * of the event `removed` has no field for that, because programs compare it with the value of `added`.
 *
 * A peer's leave is no sign of a clean end. A process also sends it when it dies of an uncaught error, and the guard of
 * `exec` sends it for a member that was killed.
 *
 * @module
 */

import { memberOf } from "./door.ts";
import type { RemovalListener, TypedEvents } from "./events/events.ts";

/** Adds a listener to a `Democracy`, and returns a function that removes it. */
export function onRemoval(democracy: TypedEvents, listener: RemovalListener): () => void {
  const listeners = memberOf(democracy)!.removalListeners;
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
