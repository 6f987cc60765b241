/**
 * Decides whether this pod is "unlisted": the members' Service lists other pods but not this one, as happens to a copy
 * made for debugging. An unlisted member leaves leadership to the listed ones.
 *
 * There is one exception. The canary tool Flagger runs the real application in a second Deployment, which the Service
 * does not select. The Service is then empty, except while a canary runs, and the real pods must not give up leadership
 * to the canary. So a Deployment's pod that has seen the Service stay empty never counts as unlisted.
 *
 * @module
 */

import { isOfDeployment } from "./job_pods.ts";

/**
 * How long a Service must stay empty for the exception to apply, in ms. A rollout with the strategy `Recreate` also
 * empties the Service, but only briefly.
 */
const EMPTY_FOR = 60_000;

/** Follows the lists of one Service. Times are monotonic ms. */
export class OwnListing {
  readonly #host: string;
  readonly #isReplica: boolean;
  #emptySince: number | undefined;
  /**
   * True until the first list arrives. If that list is empty, the exception applies without waiting for `EMPTY_FOR`.
   */
  #isFirst = true;
  #hasRunUnderEmpty = false;

  /** `source` is the member's `ip:port`, and `pod` the name of its pod. */
  constructor(source: string, pod: string | undefined) {
    this.#host = source.slice(0, source.lastIndexOf(":") + 1);
    this.#isReplica = isOfDeployment(pod);
  }

  /** Takes the next list, and returns whether this pod is unlisted. */
  isUnlistedIn(peers: readonly string[], now: number): boolean {
    const isEmpty = peers.length === 0;
    this.#hasRunUnderEmpty ||= (this.#isFirst && isEmpty) || now - (this.#emptySince ?? now) >= EMPTY_FOR;
    this.#emptySince = isEmpty ? this.#emptySince ?? now : undefined;
    this.#isFirst = false;
    if (isEmpty || (this.#isReplica && this.#hasRunUnderEmpty)) return false;
    return !peers.some((peer) => peer.startsWith(this.#host));
  }
}
