/**
 * Generated from deno.json by "deno task build:manifest".
 *
 * @module
 */

/** The version of the package. */
export const VERSION = "0.2.0";
