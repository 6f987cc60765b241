/**
 * The configuration that is rolled out to a cluster.
 *
 * @module
 */

/** Settings shared by all up-to-date members. */
export interface MemberList {
  /** The addresses of all listed members, and of the voters. */
  readonly named: readonly string[];
  readonly voters: readonly string[];
  /** The listed members that are about to be killed. */
  readonly terminating?: readonly string[];
  /** The listed addresses that discovery takes for the pods of Jobs. */
  readonly jobPods?: readonly string[];
  /** The members whose discovery says that it lists other pods, but not theirs. */
  readonly unlisted?: readonly string[];
  /** The timeout in ms. */
  readonly timeout: number;
}
