/**
 * Exchanges custom messages with peers. Sends to all live peers and accepts only messages with a valid cookie.
 *
 * @module
 */

import { addressees, type MemberState, speaker } from "../../core/step.ts";
import type { MemberInfo } from "../../core/effect.ts";
import { type Boot, type Cookie, NO_COOKIE } from "../../core/message/message.ts";
import type { DropReason } from "../../ipc/counters.ts";
import type { DataFragment } from "../../wire/fragments.ts";
import type { Backlog } from "../../ipc/backlog.ts";
import type { Messenger } from "./messenger.ts";
import type { EncodedMessage } from "../../ipc/protocol.ts";
import { WaitingMessages } from "./waiting_messages.ts";

/** The operations that the loop provides to the exchange. */
export interface Carrier {
  send(address: string, cookie: Cookie, piece: DataFragment): void;
  /** Requests a cookie from the process. */
  introduce(boot: Boot): void;
  /** Hands a message to the application. */
  deliver(from: MemberInfo, message: EncodedMessage): void;
  drop(reason: DropReason, count?: number): void;
}

/** Connects the messenger to the peers. */
export class Exchange {
  readonly #member: MemberState;
  readonly #messenger: Messenger;
  readonly #backlog: Backlog;
  readonly #cookieWait: number;
  readonly #carrier: Carrier;
  readonly #waiting = new WaitingMessages();

  /** A message waits up to `cookieWait` ms for its recipient to issue a cookie. */
  constructor(member: MemberState, messenger: Messenger, backlog: Backlog, cookieWait: number, carrier: Carrier) {
    this.#member = member;
    this.#messenger = messenger;
    this.#backlog = backlog;
    this.#cookieWait = cookieWait;
    this.#carrier = carrier;
  }

  /** Sends a message to all peers. `now` is in monotonic ms. */
  spread(message: EncodedMessage, now: number): void {
    const pieces = this.#messenger.cut(message);
    for (const { address, boot, cookie } of addressees(this.#member)) {
      if (cookie === NO_COOKIE) {
        if (this.#waiting.hold(boot, pieces, now + this.#cookieWait)) this.#carrier.introduce(boot);
      } else {
        for (const piece of pieces) this.#carrier.send(address, cookie, piece);
      }
    }
  }

  /** Sends the messages that were waiting for this process's cookie. */
  introduced(boot: Boot): void {
    const pieces = this.#waiting.take(boot);
    if (pieces.length === 0) return;
    const addressee = addressees(this.#member).find((each) => each.boot === boot);
    if (addressee === undefined) return;
    for (const piece of pieces) this.#carrier.send(addressee.address, addressee.cookie, piece);
  }

  /** Handles an incoming fragment. `now` is in monotonic ms. */
  take(from: Boot, cookie: Cookie, piece: DataFragment, now: number): void {
    const member = speaker(this.#member, from, cookie);
    if (member === undefined) return this.#carrier.drop("bad-cookie");
    const taken = this.#messenger.take(from, piece, now);
    if (taken === undefined) return;
    if (taken.message === undefined) return this.#carrier.drop(taken.reason);
    const { name, channel, value } = taken.message;
    const message: EncodedMessage = { name, channel, body: value };
    if (!this.#backlog.admits(message)) return this.#carrier.drop("backlog");
    this.#carrier.deliver(member, message);
  }

  /** Discards messages that have waited too long. `now` is in monotonic ms. */
  expire(now: number): void {
    this.#waiting.expire(now);
    const lost = this.#messenger.expire(now);
    if (lost > 0) this.#carrier.drop("incomplete-message", lost);
  }
}
