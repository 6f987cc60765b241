/**
 * The texts of `--smoke`, which `bench` and `simulate --scale` share.
 *
 * @module
 */

/** The flag's description in a help text. */
export const SMOKE_HELP = "only checks that the command works: overrides sizes and durations, and judges no target";

/** The first line of a smoke run. */
export const SMOKE_NOTICE = "Smoke run: the figures mean nothing, and no target is judged.";
