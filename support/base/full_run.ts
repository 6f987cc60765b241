/**
 * Lets a slow test keep its repetitions for the night: further versions, stores, runtimes and variants of a scene.
 *
 * @module
 */

/** The runner sets it for `--full` and `--nightly`. */
export const FULL_RUN_VARIABLE = "DEMOCRACY_FULL";

export const IS_FULL_RUN: boolean = Boolean(Deno.env.get(FULL_RUN_VARIABLE));

/** Returns the items in a full run, and otherwise none. */
export function inFullRun<Item>(...items: readonly Item[]): readonly Item[] {
  return IS_FULL_RUN ? items : [];
}
