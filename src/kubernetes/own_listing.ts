/**
 * Tells whether a Service leaves this pod out by mistake, as it does a debugging copy.
 *
 * Flagger runs an application in a second Deployment, which the members' Service does not select. That Service is empty,
 * except while a canary runs. Such pods must not yield to the canary, so a Deployment's pod that has run under an empty
 * Service never counts as unlisted.
 *
 * @module
 */

import { isOfDeployment } from "./job_pods.ts";

/** How long a Service must stay empty to count as that, in ms. `Recreate` empties it for a moment. */
const EMPTY_FOR = 60_000;

/** Follows the lists of one Service. Times are monotonic ms. */
export class OwnListing {
  readonly #host: string;
  readonly #isReplica: boolean;
  #emptySince: number | undefined;
  /** A Service that is empty in the first list counts at once. */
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
