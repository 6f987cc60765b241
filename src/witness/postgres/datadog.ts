/**
 * Tells the `connect` that Datadog's tracer puts on `pg.Pool` from a replacement by the application.
 *
 * The tracer's wrapper only observes, so a copy of the pool can do without it. Other tracers need no such check, because
 * they patch the base class, from the package `pg-pool`.
 *
 * @module
 */

/** The prototype of the class of `pg-pool`. */
interface BasePrototype {
  readonly connect: () => unknown;
}

/** Whether the pool's `connect` is Datadog's wrapper around that of its base class. */
export function hasDatadogConnect(pool: BasePrototype, base: BasePrototype): boolean {
  if (!("_ddtrace" in globalThis)) return false;
  const { connect } = pool;
  // The application may have patched `pg.Pool` too. The tracer's wrapper publishes to diagnostics channels, and takes
  // the name of the function that it wraps.
  return connect === boundPrototypeOf(pool, base)?.connect && String(connect).includes(".hasSubscribers") &&
    connect.name === base.connect.name;
}

/** Returns the prototype of `pg.Pool`, a direct subclass of the base class, if the pool is one. */
function boundPrototypeOf(pool: BasePrototype, base: BasePrototype): BasePrototype | undefined {
  const parent = Object.getPrototypeOf(pool);
  if (parent !== base) return boundPrototypeOf(parent, base);
  return pool.constructor.name === "BoundPool" ? pool : undefined;
}
