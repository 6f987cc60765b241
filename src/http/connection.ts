/**
 * One connection of a follower to a leader. `upstream.ts` decides whether a request gets a new one.
 *
 * @module
 */

import type { Agent, ClientRequest, RequestOptions } from "node:http";
import type { Socket } from "node:net";
import { builtin } from "../base/builtin.ts";
import { SYSTEM_CLOCK } from "../base/clock.ts";
import { LIMITS } from "../base/limits.ts";
import { MAX_REUSE_GAP } from "./keep_alive.ts";

/** A connection, which carries one request at a time. */
export class Connection {
  /** Why the connection has failed, if it has. */
  error: Error | undefined;
  /** Whether the connection has opened, and any certificate has been verified. */
  hasOpened = false;
  /** Resolves once the connection has opened or failed. */
  readonly settled: Promise<void>;
  readonly socket: Socket;
  /** Whether it is meant for further requests. */
  readonly isKept: boolean;
  /** Whether it waits for one. Then no request holds it. */
  isIdle = false;
  readonly #isSecure: boolean;
  readonly #host: string;
  readonly #port: number;
  #agent: Agent | undefined;
  #requestedAt = 0;
  /** The bytes that had arrived at the end of the latest response. */
  #bytesRead: number | undefined;

  /** Begins to connect. */
  constructor(url: URL, isKept: boolean, onOpen: () => void) {
    const { connect, isIP } = builtin("node:net");
    this.isKept = isKept;
    this.#isSecure = url.protocol === "https:";
    const host = this.#host = url.hostname.replace(/^\[(.*)\]$/u, "$1");
    const port = this.#port = Number(url.port || (this.#isSecure ? 443 : 80));
    this.socket = this.#isSecure
      ? builtin("node:tls").connect({ host, port, servername: isIP(host) === 0 ? host : undefined })
      : connect({ host, port });
    ignoreWriteErrors(this.socket);
    this.settled = new Promise((resolve) => {
      this.socket.once(this.#isSecure ? "secureConnect" : "connect", () => {
        this.hasOpened = true;
        this.socket.setNoDelay(true);
        onOpen();
        resolve();
      });
      this.socket.on("error", (error) => {
        this.error ??= error;
        resolve();
      });
    });
  }

  /** Whether it has carried a request, which the leader has confirmed. */
  get isReused(): boolean {
    return this.#bytesRead !== undefined;
  }

  /** Whether it may no longer carry a request. Stray bytes must not pass for the next response. */
  isSpent(now: number): boolean {
    const { readable, writable, bytesRead } = this.socket;
    if (!readable || !writable) return true;
    return this.isReused && (bytesRead !== this.#bytesRead || now - this.#requestedAt > MAX_REUSE_GAP);
  }

  /** Begins a request with only these headers. */
  request({ method, path, headers }: RequestOptions): ClientRequest {
    this.#requestedAt = SYSTEM_CLOCK.now();
    const client = builtin(this.#isSecure ? "node:https" : "node:http");
    // Without its own agent, Deno would address the request to the environment's proxy, and add that proxy's password.
    this.#agent ??= Object.assign(new client.Agent({ keepAlive: true, proxyEnv: {} } as object), {
      createConnection: () => this.socket,
      getName: () => "",
      keepSocketAlive: () => true,
    });
    return client.request({
      host: this.#host,
      port: this.#port,
      method,
      path,
      headers,
      agent: this.#agent,
      setDefaultHeaders: false,
      maxHeaderSize: LIMITS.responseHeaderBytes,
    });
  }

  /** Lets the connection wait for the next request. */
  release(): void {
    this.isIdle = true;
    this.#bytesRead = this.socket.bytesRead;
  }

  /** Ends the connection without blocking its port, unless it has TLS. The leader may lose what it has yet to read. */
  reset(): void {
    // A socket that is already ending cannot be reset.
    if (this.#isSecure || !this.socket.writable) this.socket.destroy();
    else this.socket.resetAndDestroy();
  }
}

/**
 * Makes a failed write stall, and leaves it to the reading side to report the end of the connection. A leader may
 * refuse an upload and close. The next write then fails, which would destroy the socket with the response unread.
 */
function ignoreWriteErrors(socket: Socket): void {
  const { _write: write, _writev: writev } = socket;
  const unlessFailed = (done: () => void) => (error?: Error | null): void => {
    if (!error) done();
  };
  socket._write = (chunk, encoding, done) => write.call(socket, chunk, encoding, unlessFailed(done));
  if (writev) socket._writev = (chunks, done) => writev.call(socket, chunks, unlessFailed(done));
}
