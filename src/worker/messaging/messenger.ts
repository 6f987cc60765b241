/**
 * Fragments outgoing custom messages, reassembles incoming ones and filters them by subscription.
 *
 * @module
 */

import type { Boot } from "../../core/message/message.ts";
import type { DropReason } from "../../ipc/counters.ts";
import { isMessageName } from "../../base/message_name.ts";
import { type CustomMessage, type DataFragment, fragment } from "../../wire/fragments.ts";
import { Reassembler } from "../../wire/reassembler.ts";
import type { EncodedMessage } from "../../ipc/protocol.ts";

/** The result of handling a fragment: a complete message, a drop reason, or nothing to deliver. */
export type Taken =
  | { readonly message: CustomMessage; readonly reason?: undefined }
  | { readonly reason: DropReason; readonly message?: undefined }
  | undefined;

/** The custom messages of one member. */
export class Messenger {
  readonly #room: number;
  readonly #channels: Set<string>;
  readonly #reassembler = new Reassembler();
  #sent = 0;

  /** `room` is the maximum fragment payload, in bytes. */
  constructor(room: number, channels: readonly string[]) {
    this.#room = room;
    this.#channels = new Set(channels);
  }

  subscribe(channel: string): void {
    this.#channels.add(channel);
  }

  unsubscribe(channel: string): void {
    this.#channels.delete(channel);
  }

  /** Splits a message into fragments, which all recipients share. */
  cut({ name, channel, body }: EncodedMessage): DataFragment[] {
    return fragment({ name, channel, value: body }, this.#sent++, this.#room);
  }

  /** Handles a fragment from a live peer. `now` is in monotonic ms. */
  take(from: Boot, piece: DataFragment, now: number): Taken {
    const result = this.#reassembler.add(from, piece, now);
    if (result.kind === "incomplete") return undefined;
    if (result.kind === "dropped") return result;
    const { message } = result;
    if (!isMessageName(message.name)) return { reason: "reserved-name" };
    return message.channel && !this.#channels.has(message.name) ? undefined : { message };
  }

  /** Discards incomplete messages that have timed out, and returns their number. */
  expire(now: number): number {
    return this.#reassembler.expire(now);
  }

  /** Discards the pending fragments of a removed peer. */
  forget(boot: Boot): void {
    this.#reassembler.forget(boot);
  }
}
