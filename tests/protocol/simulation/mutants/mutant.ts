/**
 * Defines mutants: typical bugs, planted by function name.
 *
 * A mutant still applies after files move or lines change. Renaming its function makes it fail instead of silently
 * having no effect.
 *
 * @module
 */

import type { Search } from "./search.ts";

/** Identifies a function. */
export interface Target {
  /** The function's name. A method includes its class, as in `Pool.next` or `Pool.constructor`. */
  readonly of: string;
  /** The folder of `src` that has the function, unless that is in the core, the wire layer or the jobs. */
  readonly under?: string;
  /** A suffix of the module's path without `.ts`. Needed if several modules have a function with this name. */
  readonly in?: string;
}

/** Replaces the function. The replacement receives the original function, followed by its arguments. */
export interface Replacement extends Target {
  readonly instead: string;
}

/**
 * Removes the smallest part of the function that mentions all these names. A part is an operand of `&&` or `||`, an
 * `if`, a statement, or a property of a literal. If several match, the one with the fewest other names is removed.
 */
export interface Omission extends Target {
  readonly without: readonly string[];
}

/** Replaces every occurrence of one name or expression in the function with another. */
export interface Confusion extends Target {
  readonly swap: readonly [name: string, other: string];
}

export type Change = Replacement | Omission | Confusion;

/** One bug. */
export interface Mutant {
  readonly bug: string;
  readonly changes: readonly Change[];
  /** Narrows the simulator's search for a bug without `byTests`. */
  readonly search?: Pick<Search, "from" | "only" | "check">;
  /** The test file or folder that finds the bug. Leave it out only if a quarter of the seeds or more find it. */
  readonly byTests?: string;
}
