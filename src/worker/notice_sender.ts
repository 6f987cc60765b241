/**
 * Notifies senders why their datagrams are dropped. Notices are rate limited, because source addresses can be spoofed.
 *
 * @module
 */

import { type Bucket, fullBucket, takeToken } from "../core/util/bucket.ts";
import { LIMITS } from "../base/limits.ts";
import type { WireDrop } from "../wire/header.ts";
import { isNoticeable } from "../wire/notice.ts";
import type { Wire } from "../wire/wire.ts";

/** The notices of one member. Times are monotonic ms. */
export class NoticeSender {
  readonly #wire: Wire;
  readonly #send: (bytes: Uint8Array, to: string) => void;
  readonly #bucket: Bucket;

  /** `send` is called with each datagram and its destination `ip:port`. */
  constructor(wire: Wire, now: number, send: (bytes: Uint8Array, to: string) => void) {
    this.#wire = wire;
    this.#send = send;
    this.#bucket = fullBucket(LIMITS.notices, now);
  }

  /** Sends `source` a notice for a dropped datagram, if `reason` calls for one and the rate limit allows. */
  refuse(bytes: Uint8Array, source: string, reason: WireDrop, now: number): void {
    if (!isNoticeable(reason) || !takeToken(this.#bucket, LIMITS.notices, now)) return;
    const notice = this.#wire.notice(bytes, reason);
    if (notice !== undefined) this.#send(notice, source);
  }
}
