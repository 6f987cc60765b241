/**
 * Lets a slow test keep its repetitions for the night: further versions, stores, runtimes and variants of a scene.
 *
 * @module
 */

/** The runner sets it for `--full`, and for a nightly file. */
export const FULL_RUN_VARIABLE = "DEMOCRACY_FULL";

export const IS_FULL_RUN: boolean = Boolean(Deno.env.get(FULL_RUN_VARIABLE));

/** Returns the items in a full run, and otherwise none. */
export function inFullRun<Item>(...items: readonly Item[]): readonly Item[] {
  return IS_FULL_RUN ? items : [];
}

/** Returns the entries of a table in a full run, and otherwise only those with these names. */
export function sampleOf<Row>(table: Readonly<Record<string, Row>>, ...names: readonly string[]): [string, Row][] {
  const missing = names.find((name) => !Object.hasOwn(table, name));
  if (missing !== undefined) throw new RangeError(`The table has no row "${missing}"`);
  return Object.entries(table).filter(([name]) => IS_FULL_RUN || names.includes(name));
}

/** Returns a function that declares a test or step, as in `ifFull(Deno.test)(name, body)`, only in a full run. */
export function ifFull<Args extends unknown[]>(declare: (...args: Args) => unknown): (...args: Args) => unknown {
  return IS_FULL_RUN ? declare : () => {};
}
