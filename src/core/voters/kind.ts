/**
 * The three kinds of cluster, and all that the core does differently in them.
 *
 * @module
 */

import type { MemberConfig } from "../input.ts";

/** Where a cluster's voters come from. */
export interface ClusterKind {
  /** Whether a leader needs votes. Otherwise every member may lead, and nothing promises a single leader. */
  readonly hasVotes: boolean;
  /**
   * Whether a voter is a process instead of an address. If so, a restarted member is a new voter with no earlier
   * promises to wait out, and any member may be made a voter at any time.
   */
  readonly votesByProcess: boolean;
  /** Whether members compare their lists of voters, to notice mistakes. */
  readonly comparesLists: boolean;
  /** Whether the secret is enough for a member to lead. Otherwise it must be listed. */
  readonly trustsSecret: boolean;
}

const CLUSTER_KINDS = {
  /** Options or discovery list the voters. */
  listed: { hasVotes: true, votesByProcess: false, comparesLists: true, trustsSecret: false },
  /** The voters are recorded in a witness, which is an external store such as a database. */
  recorded: { hasVotes: true, votesByProcess: true, comparesLists: false, trustsSecret: true },
  /** The option `quorum` is "none". */
  none: { hasVotes: false, votesByProcess: false, comparesLists: false, trustsSecret: true },
} as const satisfies Record<string, ClusterKind>;

/** Returns the kind of cluster that a configuration describes. */
export function kindOf({ witness, quorum }: MemberConfig): ClusterKind {
  if (witness !== undefined) return CLUSTER_KINDS.recorded;
  return quorum === "none" ? CLUSTER_KINDS.none : CLUSTER_KINDS.listed;
}
