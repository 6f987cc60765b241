/**
 * How much of this member's time strangers may take: what a datagram of an unknown process costs before it is known whether it is
 * authentic. Configured members have a share of their own, so that they are served however many others knock.
 *
 * @module
 */

import { remember } from "../base/remembered.ts";
import { type Bucket, fullBucket, takeToken } from "../core/bucket.ts";
import { isNamed, isVoter, type MemberState } from "../core/citizen.ts";
import { LIMITS } from "../limits.ts";

/** Stands before the expensive part. Times are monotonic ms. */
export class Threshold {
  readonly #member: MemberState;
  readonly #named: Bucket;
  readonly #others: Bucket;
  /** When each voter's address last used its reserve. */
  readonly #reservedAt = new Map<string, number>();

  constructor(member: MemberState, now: number) {
    this.#member = member;
    this.#named = fullBucket(LIMITS.derivations, now);
    this.#others = fullBucket(LIMITS.derivations, now);
  }

  /** Whether a datagram of an unknown process, from `source`, may be looked into. */
  admits(source: string, now: number): boolean {
    const bucket = isNamed(this.#member, source) ? this.#named : this.#others;
    return takeToken(bucket, LIMITS.derivations, now) || this.#takeReserve(source, now);
  }

  /** Each voter has one datagram an interval in reserve, so that a flood from one member's address locks out no other. */
  #takeReserve(source: string, now: number): boolean {
    if (!isVoter(this.#member, source)) return false;
    if (now - (this.#reservedAt.get(source) ?? -Infinity) < this.#member.ground.config.interval) return false;
    remember(this.#reservedAt, LIMITS.cachedAddresses, source, now);
    return true;
  }
}
