/**
 * Reads the size of the live heap, for probes that run with `--expose-gc`.
 *
 * @module
 */

/** Collects all garbage, and returns the bytes still in use. */
export function heapUsed(): number {
  const collect: unknown = Reflect.get(globalThis, "gc");
  if (typeof collect !== "function") throw new Error("Cannot measure: run with --v8-flags=--expose-gc");
  collect();
  collect();
  return Deno.memoryUsage().heapUsed;
}
