/**
 * Exchanges custom messages with peers. Sends to all live peers, and accepts only messages with a valid cookie. A
 * _cookie_ is a value that the receiver has issued to the sender, and that the sender puts in each datagram.
 *
 * @module
 */

import type { Clock } from "../../base/clock.ts";
import { LIMITS } from "../../base/limits.ts";
import { soon } from "../../base/soon.ts";
import { addressees, type MemberState, speaker } from "../../core/step.ts";
import type { MemberInfo } from "../../core/effect.ts";
import { isAnswerOverdue } from "../../core/overdue_answers.ts";
import { type Boot, type Cookie, NO_COOKIE } from "../../core/message/message.ts";
import type { DropReason } from "../../ipc/counters.ts";
import type { DataFragment } from "../../wire/fragments.ts";
import type { Backlog } from "../../ipc/backlog.ts";
import type { Messenger } from "./messenger.ts";
import { type EncodedMessage, isOwnMessage } from "../../ipc/protocol.ts";
import type { Settings } from "../../ipc/settings.ts";
import { Pacer, type PacerLink, type Sending } from "./pacer.ts";
import { WaitingMessages } from "./waiting_messages.ts";

/** The operations that the loop provides to the exchange. */
export interface Carrier extends Pick<PacerLink, "maySend" | "queued"> {
  send(address: string, cookie: Cookie, piece: DataFragment): void;
  /** Requests a cookie from the process. */
  introduce(boot: Boot): void;
  /** Hands a message to the application. */
  deliver(from: MemberInfo, message: EncodedMessage): void;
  drop(reason: DropReason, count?: number): void;
}

/** The parts of the loop that the exchange works with. */
export interface ExchangeParts {
  readonly member: MemberState;
  readonly messenger: Messenger;
  readonly incoming: Backlog;
  readonly outgoing: Backlog;
  readonly clock: Clock;
  /** A message waits up to `timeout` for its recipient to issue a cookie. */
  readonly settings: Pick<Settings, "interval" | "timeout">;
}

/** Connects the messenger to the peers. */
export class Exchange {
  readonly #parts: ExchangeParts;
  readonly #carrier: Carrier;
  readonly #pacer: Pacer;
  readonly #waiting = new WaitingMessages();
  /** The messages that still take up room in the outgoing backlog. */
  readonly #unsent = new Set<EncodedMessage>();
  #finishing: { readonly resumes: (() => void)[]; readonly cancel: () => void } | undefined;

  constructor(parts: ExchangeParts, carrier: Carrier) {
    const { member, clock, settings } = this.#parts = parts;
    this.#carrier = carrier;
    this.#pacer = new Pacer(clock, settings.interval, {
      maySend: carrier.maySend,
      queued: carrier.queued,
      isCongested: () => isAnswerOverdue(member, clock.now()),
      onEmpty: () => this.#resume(),
    });
  }

  /**
   * Queues a message for all peers in the pacer. The library's own messages bypass the pacer, because their senders
   * already pace them. Delaying them would also add load: a member that lacks the news of a job asks the store, or runs
   * the job.
   */
  sendToAll(message: EncodedMessage): void {
    // A steady sender would hold up a close that waits for the queue to empty. The loss is not counted, because that
    // would warn in an ordinary shutdown.
    if (this.#finishing !== undefined && !isOwnMessage(message)) return this.discard(message);
    this.#unsent.add(message);
    const sending = this.#sendingToAll(message);
    if (!isOwnMessage(message)) return this.#pacer.add(sending, false);
    if (this.#carrier.maySend()) { while (!sending.next().done); }
  }

  /** Frees the room of a message that will not be sent. An exiting process waits until no message takes up room. */
  discard(message: EncodedMessage): void {
    this.#parts.outgoing.taken(message);
  }

  *#sendingToAll(message: EncodedMessage): Sending {
    const { member, messenger, clock, settings } = this.#parts;
    const pieces = messenger.cut(message);
    const all = addressees(member);
    for (const { boot, cookie } of all) {
      if (cookie !== NO_COOKIE) continue;
      if (this.#waiting.hold(boot, pieces, clock.now() + settings.timeout)) this.#carrier.introduce(boot);
      else this.#carrier.drop("unsent");
    }
    for (const [index, { address, cookie }] of all.filter(({ cookie }) => cookie !== NO_COOKIE).entries()) {
      if (index > 0) yield;
      for (const piece of pieces) this.#carrier.send(address, cookie, piece);
    }
    this.#free(message);
  }

  #free(message: EncodedMessage): void {
    if (this.#unsent.delete(message)) this.#parts.outgoing.taken(message);
  }

  /**
   * Sends the messages that were waiting for this process's cookie. They are older than any message in the pacer, so
   * they go first.
   */
  introduced(boot: Boot): void {
    const pieces = this.#waiting.take(boot);
    // Send later, because the core is still in the step that brought the cookie, and sending may step the core again.
    if (pieces.length > 0) soon(() => this.#pacer.add(this.#catchingUp(boot, pieces), true));
  }

  *#catchingUp(boot: Boot, pieces: readonly DataFragment[]): Sending {
    const addressee = addressees(this.#parts.member).find((each) => each.boot === boot);
    if (addressee === undefined) return;
    for (const piece of pieces) yield this.#carrier.send(addressee.address, addressee.cookie, piece);
  }

  /** Whether any message is still queued in the pacer. */
  get isBusy(): boolean {
    return this.#pacer.size > 0;
  }

  /** Calls `resume` once the messages that wait are sent, or have been dropped after `LIMITS.lastMessages`. */
  finish(resume: () => void): void {
    this.#finishing ??= { resumes: [], cancel: this.#parts.clock.after(LIMITS.lastMessages, () => this.stop()) };
    this.#finishing.resumes.push(resume);
  }

  /** Like `finish`, but blocks this thread. */
  finishNow(): void {
    this.#pacer.flush(LIMITS.lastMessages);
    this.stop();
  }

  /** Drops the messages that are queued in the pacer. */
  stop(): void {
    this.#countUnsent(this.#pacer.clear());
    for (const message of this.#unsent) this.#free(message);
    this.#resume();
  }

  #resume(): void {
    const finishing = this.#finishing;
    this.#finishing = undefined;
    finishing?.cancel();
    for (const resume of finishing?.resumes ?? []) resume();
  }

  #countUnsent(discarded: number): void {
    const count = discarded + this.#parts.outgoing.takeRefused();
    if (count > 0) this.#carrier.drop("unsent", count);
  }

  /** Handles an incoming fragment. `now` is in monotonic ms. */
  take(from: Boot, cookie: Cookie, piece: DataFragment, now: number): void {
    const member = speaker(this.#parts.member, from, cookie);
    if (member === undefined) return this.#carrier.drop("bad-cookie");
    const taken = this.#parts.messenger.take(from, piece, now);
    if (taken === undefined) return;
    if (taken.message === undefined) return this.#carrier.drop(taken.reason);
    const { name, channel, value } = taken.message;
    const message: EncodedMessage = { name, channel, body: value };
    if (!this.#parts.incoming.admits(message)) return this.#carrier.drop("backlog");
    this.#carrier.deliver(member, message);
  }

  /** Discards messages that have waited too long, and counts those that found no room. `now` is in monotonic ms. */
  expire(now: number): void {
    this.#waiting.expire(now);
    this.#countUnsent(0);
    const lost = this.#parts.messenger.expire(now);
    if (lost > 0) this.#carrier.drop("incomplete-message", lost);
  }
}
