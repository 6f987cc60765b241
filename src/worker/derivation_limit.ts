/**
 * Limits the time spent authenticating datagrams from unknown processes. Configured addresses have their own budget, so
 * a flood from other addresses cannot starve them.
 *
 * @module
 */

import { remember } from "../base/remembered.ts";
import { type Bucket, fullBucket, takeToken } from "../core/util/bucket.ts";
import { isNamed, isVoter, type MemberState } from "../core/step.ts";
import { LIMITS } from "../base/limits.ts";

/** A rate limit on expensive key derivation. Times are monotonic ms. */
export class DerivationLimit {
  readonly #member: MemberState;
  readonly #named: Bucket;
  readonly #others: Bucket;
  /** When each voter's address last got a datagram through `#takeReserve`. */
  readonly #reservedAt = new Map<string, number>();

  constructor(member: MemberState, now: number) {
    this.#member = member;
    this.#named = fullBucket(LIMITS.derivations, now);
    this.#others = fullBucket(LIMITS.derivations, now);
  }

  /** Whether to try authenticating a datagram from an unknown process at `source`. */
  admits(source: string, now: number): boolean {
    const bucket = isNamed(this.#member, source) ? this.#named : this.#others;
    return takeToken(bucket, LIMITS.derivations, now) || this.#takeReserve(source, now);
  }

  /**
   * Allows one datagram per heartbeat interval from each voter, even if the shared budget is used up. A flood from one
   * member's address thus cannot lock out the other voters.
   */
  #takeReserve(source: string, now: number): boolean {
    if (!isVoter(this.#member, source)) return false;
    if (now - (this.#reservedAt.get(source) ?? -Infinity) < this.#member.context.config.interval) return false;
    remember(this.#reservedAt, LIMITS.cachedAddresses, source, now);
    return true;
  }
}
