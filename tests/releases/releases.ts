/**
 * The released commits, oldest first. To add a release, add its line.
 *
 * @module
 */

/** A released commit. */
export interface Release {
  readonly commit: string;
  /** The major version of its wire format. */
  readonly wire: number;
  /** The program in `consumers/` that uses what this release added, if it added anything. */
  readonly consumer?: string;
}

export const RELEASES: readonly Release[] = [
  { commit: "9639f21", wire: 1, consumer: "one_election.mts" },
  { commit: "0f30aa5", wire: 2, consumer: "many_elections.mts" },
];
