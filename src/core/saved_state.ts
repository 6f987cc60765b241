/**
 * The data that a member with the option `state` keeps across restarts. It holds durations and no instants, because no
 * clock can be trusted across a restart.
 *
 * @module
 */

import type { Boot, ElectionName } from "./message/message.ts";

/** A vote that a lease may depend on. */
export type SavedVote = readonly [election: ElectionName, term: number, holder: Boot];

/** A complete snapshot: each one replaces the one before. */
export interface SavedState {
  /** The highest term that the member has granted to another member or has won, in any election. */
  readonly term: number;
  readonly votes: readonly SavedVote[];
  /** How long the votes can outlast the process, in ms. */
  readonly timeout: number;
  /** For how many more ms the member had to withhold its vote. Unless this is 0, `votes` may be incomplete. */
  readonly quarantine: number;
  /** A fingerprint of the voters and the quorum. A mismatch at startup quarantines the member. */
  readonly electorate: string;
}

/** A member's stable storage, as the member finds it at its start. */
export interface Storage {
  /** Undefined if nothing was saved yet. */
  readonly saved: SavedState | undefined;
}
