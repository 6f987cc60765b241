/**
 * The exit codes that the commands which ask a member or a store have in common.
 *
 * @module
 */

/** Nobody leads. */
export const LEADERLESS = 3;
/** A record cannot be read: `EX_DATAERR` of sysexits.h. */
export const UNREADABLE = 65;
/** No member answers, or the store does not: `EX_UNAVAILABLE` of sysexits.h. */
export const UNAVAILABLE = 69;
