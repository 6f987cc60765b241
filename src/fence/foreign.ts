/**
 * The objects of other libraries, and the proxies that applications put in front of them.
 *
 * A proxy of "the current transaction", as that of nestjs-cls, is one object for all transactions. It reads from
 * whichever is current, or else from the shared database, and a write to it can land anywhere. So the fence never
 * assigns to a proxy, and never remembers one.
 *
 * @module
 */

import { AsyncResource } from "node:async_hooks";
import { types } from "node:util";

/** An object of another library. */
// deno-lint-ignore no-explicit-any -- Their types would need their packages.
export type Foreign = any;

/** The async context in which this module was loaded. It has no transaction. */
const OUTSIDE = new AsyncResource("democracy-fence");
// Its context stays usable, and Jest does not report it as an open handle.
OUTSIDE.emitDestroy();

/** Ways to see which object a proxy stands for. `valueOf` shows it if the proxy binds methods, and otherwise a field. */
const PROBES: readonly ((handle: Foreign) => unknown)[] = [
  (handle) => handle.valueOf(),
  (handle) => handle.session, // Drizzle
  (handle) => handle.client, // Knex
  (handle) => handle.connection, // pg and mysql2
];

/**
 * Whether a handle is a proxy that stands for another object outside the transaction, which is then the pool. That
 * leaves out a proxy of one transaction, such as Prisma's own `tx` or a tracer's wrapper.
 */
export function isProxyOfPool(handle: Foreign): boolean {
  if (!types.isProxy(handle)) return false;
  try {
    return PROBES.some((probe) => {
      const outside = OUTSIDE.runInAsyncScope(() => probe(handle));
      const inside = probe(handle);
      // A tracer can return a new object for each read.
      return inside !== outside && inside === probe(handle);
    });
  } catch {
    // A proxy that throws or is empty without a transaction sends nothing to the pool.
    return false;
  }
}

/** Returns the real object behind a handle that may be a proxy, or undefined if it cannot be reached or extended. */
export function objectBehind(handle: Foreign): Foreign {
  // `valueOf` returns its `this`, and most such proxies bind each method to the current transaction.
  const object = types.isProxy(handle) ? handle.valueOf?.() : handle;
  return !types.isProxy(object) && Object.isExtensible(object) ? object : undefined;
}

/**
 * Returns the real object behind a handle if `handle[key]` is a writable field of that object, and otherwise undefined.
 * A getter does not count, because it can forward to another transaction just as a proxy does.
 */
export function ownerOf(handle: Foreign, key: string): Foreign {
  const object = objectBehind(handle);
  const field = object && Object.getOwnPropertyDescriptor(object, key);
  return field?.writable && field.value === handle[key] ? object : undefined;
}
