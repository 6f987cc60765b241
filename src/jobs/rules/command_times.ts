/**
 * How soon the members learn of an operator's command.
 *
 * @module
 */

/** The default time between two polls, in ms. */
export const COMMAND_POLL = 24_000;
/**
 * Commands that were last confirmed this many ms ago are read again before a job decides. It exceeds `COMMAND_POLL` by
 * enough for a poll that is slow.
 */
export const COMMANDS_STALE = 35_000;
