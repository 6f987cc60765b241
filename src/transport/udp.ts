/**
 * UDP over `node:dgram`, for Deno and Node alike.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import type { RemoteInfo, Socket } from "node:dgram";
import process from "node:process";
import { canonicalHost, parseAddress } from "../base/address.ts";
import { builtin } from "../base/builtin.ts";
import { AddressInUseError, BindError, PermissionError } from "../errors.ts";
import { LIMITS } from "../limits.ts";
import { sleep } from "../base/sleep.ts";
import type { Datagram, DatagramHandlers } from "./datagram.ts";
import { localHosts } from "./interfaces.ts";
import { canonicalSource, Sources } from "./sources.ts";
import { remember } from "../base/remembered.ts";

const SYSTEM_BUFFER_BYTES = 1_048_576;
/** Linux doubles this size. */
const DATAGRAM_BUFFER_BYTES = 8192;
/** Deno reports a socket as closed before its port is free. Retry, so that a restarting service does not fail. */
const IN_USE = { tries: 10, pause: 20 } as const;
/**
 * A new IPv6 address cannot be bound until duplicate address detection (RFC 4862) completes, which takes a second or
 * two. Retry, so that services on a freshly booted machine do not fail.
 */
const TENTATIVE = { tries: 50, pause: 100 } as const;
const NEVER: AbortSignal = new AbortController().signal;

/** A destination in the form that the socket expects. */
interface Target {
  readonly host: string;
  readonly port: number;
}

/**
 * Binds a UDP socket to `source`, a canonical `ip:port` (`[ip]:port` for IPv6; port 0 lets the system choose). A socket
 * on `[::]` also handles IPv4. Incoming datagrams over `longest` bytes may be truncated. A recently released port or a
 * tentative IPv6 address is retried for up to 5 s, or until `signal` aborts.
 *
 * @throws {TypeError | RangeError} If `source` is not such an address.
 * @throws {AddressInUseError} If another socket is bound to the address.
 * @throws {BindError} If this machine does not have the address.
 * @throws {PermissionError} If the runtime or the system forbids the bind.
 *
 * @example
 * ```ts
 * import { bindUdp } from "./udp.ts";
 *
 * const socket = await bindUdp("127.0.0.1:0", {
 *   onDatagram: (bytes, from) => console.log(from, bytes),
 *   onError: console.error,
 * }, 1200);
 * socket.send(new Uint8Array([1, 2, 3]), "127.0.0.1:9");
 * await socket.close();
 * ```
 */
export async function bindUdp(
  source: string,
  handlers: DatagramHandlers,
  longest: number,
  signal: AbortSignal = NEVER,
): Promise<Datagram> {
  const { host, port, kind } = parseAddress(source, { action: "Cannot bind", label: "source", portZero: true });
  if (kind === "name") throw new TypeError(`Cannot bind: "source" must be an IP address and a port, got "${source}"`);
  const ipv6 = kind === "ipv6";
  for (let tries = 1;; tries++) {
    const socket = builtin("node:dgram").createSocket({ type: ipv6 ? "udp6" : "udp4", lookup: answerLiteral });
    try {
      await bound(socket, host, port);
      setReceiveBuffer(socket, longest);
      return new UdpDatagram(socket, ipv6, handlers);
    } catch (error) {
      release(socket);
      const passing = passingOf(error, host, ipv6);
      if (passing === undefined || tries >= passing.tries || signal.aborted) throw explain(error, source);
      await sleep(passing.pause, signal);
    }
  }
}

/**
 * Delivery errors that the system may report on the next use of the socket. Bun surfaces them. They do not mean that
 * the socket is broken, and any remote host can trigger them.
 */
const UNDELIVERED: ReadonlySet<string> = new Set([
  ...["ECONNREFUSED", "ECONNRESET", "EHOSTDOWN", "EHOSTUNREACH", "ENETDOWN", "ENETUNREACH", "EMSGSIZE", "EPERM"],
]);

/**
 * Bun reports the ICMP error of one datagram by failing the next send, whatever its destination. Without another attempt, a
 * dead peer would cost every heartbeat to the peer after it.
 */
const BLAMES_NEXT_SEND = "bun" in process.versions;
/** Each failure uses up one ICMP error, so each attempt halves what remains of a burst. This covers 2048 datagrams. */
const SEND_ATTEMPTS = 12;

class UdpDatagram implements Datagram {
  readonly address: string;
  readonly #socket: Socket;
  readonly #ipv6: boolean;
  /**
   * Parsed destinations. Parsing an address costs more than sending to it, and members keep talking to the same peers.
   */
  readonly #targets = new Map<string, Target>();
  readonly #sources = new Sources();
  #closed: Promise<void> | undefined;

  constructor(socket: Socket, ipv6: boolean, handlers: DatagramHandlers) {
    this.#socket = socket;
    this.#ipv6 = ipv6;
    const { address, port } = socket.address();
    this.address = canonicalSource(address, port);
    socket.on("message", (message: Uint8Array, remote: RemoteInfo) => {
      if (this.#closed === undefined) handlers.onDatagram(message, this.#sources.of(remote.address, remote.port));
    });
    socket.on("error", (error: Error & { readonly code?: string }) => {
      if (this.#closed === undefined && !UNDELIVERED.has(error.code ?? "")) handlers.onError(error);
    });
  }

  send(bytes: Uint8Array, to: string): void {
    const target = this.#targets.get(to) ?? this.#learn(to);
    // The system may read the datagram after this call has returned, so it gets a copy.
    if (target !== undefined && this.#closed === undefined) this.#send(Buffer.from(bytes), target, SEND_ATTEMPTS);
  }

  close(): Promise<void> {
    this.#closed ??= new Promise((resolve) => {
      // Retries finish within this turn of the event loop, and the leave message may be among them.
      if (BLAMES_NEXT_SEND) setTimeout(() => this.#socket.close(resolve));
      else this.#socket.close(resolve);
    });
    return this.#closed;
  }

  #send(datagram: Uint8Array, target: Target, attempts: number): void {
    try {
      // A callback would add a tenth to a member's CPU time in Node.
      if (!BLAMES_NEXT_SEND) return this.#socket.send(datagram, target.port, target.host);
      this.#socket.send(datagram, target.port, target.host, (error: NodeJS.ErrnoException | null) => {
        if (attempts > 1 && UNDELIVERED.has(error?.code ?? "")) this.#send(datagram, target, attempts - 1);
      });
    } catch {
      // The protocol treats it like any other lost datagram.
    }
  }

  #learn(to: string): Target | undefined {
    const target = parseTarget(to, this.#ipv6);
    return target && remember(this.#targets, LIMITS.cachedAddresses, to, target);
  }
}

function bound(socket: Socket, address: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.once("error", reject);
    // Bind exclusively and never with reuseAddr. If two sockets silently share a port, one receives nothing.
    socket.bind({ address, port, exclusive: true }, () => {
      socket.off("error", reject);
      resolve();
    });
  });
}

/**
 * Skips the lookup, because every host is an IP address by now. A resolver would cost an event loop turn or a thread.
 */
function answerLiteral(
  host: string,
  _options: unknown,
  callback: (error: null, address: string, family: number) => void,
): void {
  callback(null, host, host.includes(":") ? 6 : 4);
}

/** Returns the retry count and delay for a transient bind error, or undefined for other errors. */
function passingOf(error: unknown, host: string, ipv6: boolean): typeof IN_USE | typeof TENTATIVE | undefined {
  const { code } = error as { code?: string };
  if (code === "EADDRINUSE") return IN_USE;
  if (code !== "EADDRNOTAVAIL" || !ipv6) return undefined;
  const local = localHosts();
  // Fail immediately if the interfaces are known and none has the address.
  return local.size === 0 || local.has(host) ? TENTATIVE : undefined;
}

function explain(error: unknown, source: string): Error {
  const { name, code, message } = error as { name?: string; code?: string; message?: string };
  const options = { cause: error };
  if (name === "NotCapable" || name === "PermissionDenied") {
    return new PermissionError(
      `Cannot bind ${source}: Deno has no permission for it; run with --allow-net, or with --allow-net=${source} ` +
        "and the addresses of all peers",
      options,
    );
  }
  if (code === "EADDRINUSE") {
    return new AddressInUseError(
      `Cannot bind ${source}: the address is in use; stop the process that uses it or give "source" another port`,
      options,
    );
  }
  if (code === "EADDRNOTAVAIL") {
    return new BindError(
      `Cannot bind ${source}: no interface of this machine has that address; bind a wildcard such as 0.0.0.0 and give ` +
        'the address that others see as "advertise"',
      options,
    );
  }
  if (code === "EACCES" || code === "EPERM") {
    return new PermissionError(
      `Cannot bind ${source}: the system does not permit it; ports below 1024 need privileges, so use a higher one`,
      options,
    );
  }
  return new BindError(`Cannot bind ${source}: ${message ?? String(error)}`, options);
}

/** Closes a socket, whether it was opened or not. */
export function release(socket: Socket): void {
  try {
    socket.close();
  } catch {
    // Closing a socket that never opened throws.
  }
}

/**
 * Sets the receive buffer size. In Node this sizes the system's buffer. In Deno it instead sizes the buffer that Deno
 * allocates for every datagram (doubled on Linux). At the default of 64 KiB, Deno spends half its time collecting those
 * buffers.
 */
function setReceiveBuffer(socket: Socket, longest: number): void {
  const isDeno = "deno" in process.versions;
  // Windows reports an error instead of truncating an oversized datagram, and any sender could trigger that.
  if (isDeno && process.platform === "win32") return;
  try {
    socket.setRecvBufferSize(isDeno ? Math.max(longest, DATAGRAM_BUFFER_BYTES) : SYSTEM_BUFFER_BYTES);
  } catch {
    // The default buffer holds a few hundred heartbeats.
  }
}

function parseTarget(to: string, ipv6: boolean): Target | undefined {
  const colon = to.lastIndexOf(":");
  const text = to.slice(0, colon);
  const port = Number(to.slice(colon + 1));
  const parsed = canonicalHost(text.startsWith("[") ? text.slice(1, -1) : text);
  if (parsed === undefined || !Number.isInteger(port) || port < 1 || port > 65_535) return undefined;
  if (ipv6 && parsed.kind === "ipv4") return { host: `::ffff:${parsed.host}`, port };
  return ipv6 === (parsed.kind === "ipv6") ? { host: parsed.host, port } : undefined;
}
