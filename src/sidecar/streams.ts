/**
 * Streams server-sent events to many readers at bounded cost. Each reader is a cursor, and its output is generated on
 * demand. Slow readers skip evicted events. Stalled readers are disconnected.
 *
 * https://html.spec.whatwg.org/multipage/server-sent-events.html
 *
 * @module
 */

import { clearInterval, setInterval } from "node:timers";
import { PerClient } from "./client.ts";

/** Returns the next output and cursor for a reader at `cursor`, or undefined if nothing is new. */
export type Feed = (cursor: number | undefined) => { readonly text: string; readonly cursor: number } | undefined;

/** Resource limits for readers. */
export interface StreamLimits {
  /** Maximum concurrent readers. */
  readonly readers: number;
  /** Maximum concurrent readers per client. */
  readonly readersPerClient: number;
  /** Time between keep-alives, in ms. They stop proxies from closing the connection and detect dead readers. */
  readonly keepAlive: number;
  /** How long a reader may leave data unread, in ms. */
  readonly idleTimeout: number;
}

const encoder = new TextEncoder();

/** Formats a server-sent event. `data` must not contain line breaks. */
export function formatEvent(
  data: string,
  { event, id }: { readonly event?: string; readonly id?: string } = {},
): string {
  const head = (event === undefined ? "" : `event: ${event}\n`) + (id === undefined ? "" : `id: ${id}\n`);
  return `${head}data: ${data}\n\n`;
}

/** All readers of one server. */
export class Streams {
  readonly #limits: StreamLimits;
  readonly #readers = new Set<Reader>();
  readonly #perClient: PerClient;
  readonly #timer: ReturnType<typeof setInterval>;

  constructor(limits: StreamLimits) {
    this.#limits = limits;
    this.#perClient = new PerClient(limits.readersPerClient);
    this.#timer = setInterval(() => this.#visit(), limits.keepAlive);
    this.#timer.unref();
  }

  get size(): number {
    return this.#readers.size;
  }

  /** Opens a stream. Returns undefined if the total or per-client limit is reached. */
  open(feed: Feed, cursor: number | undefined, client: string): ReadableStream<Uint8Array> | undefined {
    if (this.#readers.size >= this.#limits.readers || !this.#perClient.add(client)) return undefined;
    const reader = new Reader(feed, cursor, () => {
      if (this.#readers.delete(reader)) this.#perClient.remove(client);
    });
    this.#readers.add(reader);
    return reader.stream;
  }

  /** Delivers new events to waiting readers. */
  wake(): void {
    for (const reader of this.#readers) reader.deliver();
  }

  /** Disconnects all readers. */
  close(): void {
    clearInterval(this.#timer);
    for (const reader of this.#readers) reader.close();
  }

  #visit(): void {
    for (const reader of this.#readers) {
      if (!reader.greet() && reader.idle() > this.#limits.idleTimeout) reader.drop();
    }
  }
}

class Reader {
  readonly stream: ReadableStream<Uint8Array>;
  readonly #feed: Feed;
  readonly #gone: () => void;
  #cursor: number | undefined;
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  /** Resolves the stream's pending `pull`. It is set only while the client is waiting for more data. */
  #taken: (() => void) | undefined;
  #sentAt = performance.now();

  constructor(feed: Feed, cursor: number | undefined, gone: () => void) {
    this.#feed = feed;
    this.#cursor = cursor;
    this.#gone = gone;
    this.stream = new ReadableStream({
      start: (controller) => {
        this.#controller = controller;
      },
      pull: () =>
        new Promise<void>((resolve) => {
          this.#taken = resolve;
          this.deliver();
        }),
      cancel: gone,
      // Generate output only on demand.
    }, { highWaterMark: 0 });
  }

  /** Sends the next event if there is one and the reader is waiting. */
  deliver(): void {
    if (this.#taken === undefined) return;
    const next = this.#feed(this.#cursor);
    if (next === undefined) return;
    this.#cursor = next.cursor;
    this.#send(next.text);
  }

  /** Sends a keep-alive. Returns false if the reader has not consumed earlier data. */
  greet(): boolean {
    if (this.#taken === undefined) return false;
    this.#send(": \n\n");
    return true;
  }

  /** Returns the ms since the last send. */
  idle(): number {
    return performance.now() - this.#sentAt;
  }

  close(): void {
    this.#gone();
    this.#controller?.close();
    this.#settle();
  }

  /** Ends the connection with an error. A normal close would wait for the reader, possibly forever. */
  drop(): void {
    this.#gone();
    const error = new Error(`An event stream client read nothing for ${Math.round(this.idle() / 1000)} s`);
    // The server logs stream errors. Drop the stack to keep that to one line.
    error.stack = String(error);
    this.#controller?.error(error);
    this.#settle();
  }

  #send(text: string): void {
    this.#controller?.enqueue(encoder.encode(text));
    this.#sentAt = performance.now();
    this.#settle();
  }

  #settle(): void {
    this.#taken?.();
    this.#taken = undefined;
  }
}
