/**
 * One request's connection from a follower to the leader.
 *
 * Each request gets a new connection, which is opened before any of the request is read. So a failure to connect proves
 * that the request has not run, which a reused connection could not. `fetch` would not tell the two cases apart, and
 * would change `Host` and the body's encoding.
 *
 * @module
 */

import type { ClientRequest } from "node:http";
import type { Socket } from "node:net";
import { builtin } from "../base/builtin.ts";
import { type Answer, byName, endToEnd, type Incoming, listOf } from "./message.ts";

/** A body of at most this many bytes is written before the leader can answer. */
const SMALL_BODY = 16_384;

/** Returns the `url` of a member's metadata, or undefined unless it is one of HTTP or HTTPS. */
export function parseUrl(text: unknown): URL | undefined {
  if (typeof text !== "string" || !URL.canParse(text)) return undefined;
  const url = new URL(text);
  return url.protocol === "http:" || url.protocol === "https:" ? url : undefined;
}

/** A connection for one request. */
export class Hop {
  /** Why the connection has failed, if it has. */
  error: Error | undefined;
  /** Whether the connection has opened, and any certificate has been verified. */
  hasOpened = false;
  /** Resolves once the connection has opened or failed. */
  readonly settled: Promise<void>;
  /** Resolves when `close` is called, which `send` sees to. */
  readonly closed: Promise<void>;
  readonly url: URL;
  readonly #socket: Socket;
  #call: ClientRequest | undefined;
  #onClose!: () => void;

  /** Begins to connect. */
  constructor(url: URL) {
    const { connect, isIP } = builtin("node:net");
    const isSecure = url.protocol === "https:";
    const host = url.hostname.replace(/^\[(.*)\]$/u, "$1");
    const port = Number(url.port || (isSecure ? 443 : 80));
    this.url = url;
    this.#socket = isSecure
      ? builtin("node:tls").connect({ host, port, servername: isIP(host) === 0 ? host : undefined })
      : connect({ host, port });
    this.closed = new Promise((resolve) => this.#onClose = resolve);
    this.settled = new Promise((resolve) => {
      this.#socket.once(isSecure ? "secureConnect" : "connect", () => {
        this.hasOpened = true;
        this.#socket.setNoDelay(true);
        resolve();
      });
      this.#socket.on("error", (error) => {
        this.error ??= error;
        resolve();
      });
    });
  }

  /** The bytes that have passed in either direction. */
  get traffic(): number {
    return this.#socket.bytesRead + this.#socket.bytesWritten;
  }

  /**
   * Streams the request with the `added` headers, and resolves with the head of the answer. It resolves with undefined
   * if the client's body breaks off before that.
   */
  send(request: Incoming, added: Record<string, string>): Promise<Answer | undefined> {
    return new Promise((resolve, reject) => {
      const body = request.takeBody();
      const headers = Object.assign(byName(endToEnd(request.headers)), added);
      if (body === undefined) delete headers["content-length"];
      else if (headers["content-length"] === undefined) headers["transfer-encoding"] = "chunked";
      // The side that closes first keeps the connection in TIME_WAIT, which would use up this member's ports. But a
      // leader that refuses a large upload and closes would reset the connection, and so lose its answer.
      const isSmall = body === undefined || Number(headers["content-length"]) <= SMALL_BODY;
      headers.connection = isSmall ? "close" : "keep-alive";
      const client = this.url.protocol === "https:" ? builtin("node:https") : builtin("node:http");
      const { method, target: path } = request;
      const call = client.request(this.url.origin, { method, path, headers, createConnection: () => this.#socket });
      this.#call = call;
      call.on("error", reject);
      call.once("response", (answer) => {
        // The stream's reader learns of an error, but may not have begun to read.
        answer.on("error", () => {});
        answer.once("close", () => this.close());
        const { statusCode, statusMessage, rawHeaders } = answer;
        resolve({
          status: statusCode!,
          statusText: statusMessage,
          headers: endToEnd(listOf(rawHeaders)),
          body: answer,
        });
      });
      void this.closed.then(() => {
        reject(this.error);
        // The rest of an upload is discarded. Destroying it would cut the client off before it has its answer.
        body?.unpipe(call).resume();
      });
      if (body === undefined) {
        call.end();
        return;
      }
      body.on("error", () => {
        resolve(undefined);
        this.close();
      });
      // The leader may answer before the client sends any of the body.
      call.flushHeaders();
      body.pipe(call);
    });
  }

  /** Ends the connection. An unanswered `send` rejects with `error`, and an unfinished answer fails. */
  close(error?: Error): void {
    this.error ??= error;
    this.#call?.destroy();
    this.#socket.destroy();
    this.#onClose();
  }
}
