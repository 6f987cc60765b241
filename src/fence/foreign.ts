/**
 * The objects of other libraries, and the proxies that applications put in front of them.
 *
 * A proxy of "the current transaction", as that of nestjs-cls, is one object for all transactions. It reads from
 * whichever is current, or else from the shared database, and a write to it can land anywhere. So the fence never assigns
 * to a proxy, and never remembers one.
 *
 * @module
 */

import { types } from "node:util";

/** An object of another library. */
// deno-lint-ignore no-explicit-any -- Their types would need their packages.
export type Foreign = any;

/** Returns the object for which a handle stands now, or undefined if that is hidden or takes no new property. */
export function objectBehind(handle: Foreign): Foreign {
  // `valueOf` returns its `this`, and most such proxies bind each method to the current transaction.
  const object = types.isProxy(handle) ? handle.valueOf?.() : handle;
  return !types.isProxy(object) && Object.isExtensible(object) ? object : undefined;
}

/** Returns the object whose own field is `handle[key]`, or undefined. An accessor can forward as a proxy does. */
export function ownerOf(handle: Foreign, key: string): Foreign {
  const object = objectBehind(handle);
  const field = object && Object.getOwnPropertyDescriptor(object, key);
  return field?.writable && field.value === handle[key] ? object : undefined;
}
