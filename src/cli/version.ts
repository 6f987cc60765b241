/**
 * The package version, duplicated from `deno.json` because published code cannot read that file. A test checks that
 * they match.
 *
 * @module
 */

/** The version of the package. */
export const VERSION = "0.1.0";
