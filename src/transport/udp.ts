/**
 * UDP over `node:dgram`, for Deno and Node alike.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import type { RemoteInfo, Socket } from "node:dgram";
import process from "node:process";
import { canonicalHost } from "../base/address.ts";
import { LIMITS } from "../base/limits.ts";
import { sleep } from "../base/waits.ts";
import type { Datagram, DatagramHandlers } from "./datagram.ts";
import { openSocket, release } from "./open_socket.ts";
import { canonicalSource, Sources } from "./sources.ts";
import { remember } from "../base/remembered.ts";

const NEVER: AbortSignal = new AbortController().signal;

/** A destination in the form that the socket expects. */
interface Target {
  readonly host: string;
  readonly port: number;
}

/**
 * Binds a UDP socket to `source`, a canonical `ip:port` (`[ip]:port` for IPv6; port 0 lets the system choose). A socket
 * on `[::]` also handles IPv4. Incoming datagrams over `longest` bytes may be truncated. A recently released port or an
 * address that is not up yet is retried for up to 5 s, or until `signal` aborts. A failed send or receive counts as a
 * lost datagram.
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
  const socket = await openSocket(source, longest, signal, handlers.log);
  return new UdpDatagram(socket, handlers, longest);
}

/**
 * Delivery errors that the system may report on the next use of the socket. Bun surfaces them.
 */
const UNDELIVERED: ReadonlySet<string> = new Set([
  ...["ECONNREFUSED", "ECONNRESET", "EHOSTDOWN", "EHOSTUNREACH", "ENETDOWN", "ENETUNREACH", "EMSGSIZE", "EPERM"],
]);

/**
 * Whether sends must be retried. Bun reports the ICMP error of one datagram by failing the next send, whatever its
 * destination. Without a retry, one dead peer would make every heartbeat to the next peer in the list fail.
 */
const BLAMES_NEXT_SEND = "bun" in process.versions;
/**
 * The most attempts for one datagram in Bun. Each failed send clears one pending ICMP error, so at least half of the
 * remaining datagrams of a burst go out in each round. Twelve rounds cover 2048 datagrams.
 */
const SEND_ATTEMPTS = 12;

/**
 * The limits after which a socket counts as broken. The runtimes receive again right after an error, so a socket that
 * always fails would use a whole core. A socket is broken after `failures` errors with no datagram received, and is
 * replaced `pause` ms later. Each datagram sent excuses one error, because Windows reports an error for a datagram to a
 * closed port. A replacement that has received nothing yet is allowed only `failuresAgain` errors.
 */
const BROKEN = { failures: 2048, failuresAgain: 16, pause: 200 } as const;

/**
 * Whether this class must count the queued datagrams itself, through the callbacks of `send`. Deno sends in a later
 * task, and does not report the length of its queue.
 */
const HIDES_QUEUE = "deno" in process.versions;

/** The default of `net.inet.udp.maxdgram`, in bytes. A larger send buffer would lift it, but Deno cannot set one. */
const MACOS_SEND_LIMIT = 9216;

class UdpDatagram implements Datagram {
  readonly address: string;
  readonly sendLimit: number | undefined = process.platform === "darwin" ? MACOS_SEND_LIMIT : undefined;
  /** The bound socket. Undefined while a broken socket is being replaced. */
  #socket: Socket | undefined;
  readonly #handlers: DatagramHandlers;
  readonly #longest: number;
  readonly #ipv6: boolean;
  /**
   * Parsed destinations. Parsing an address costs more than sending to it, and members keep talking to the same peers.
   */
  readonly #targets = new Map<string, Target>();
  readonly #sources = new Sources();
  readonly #stop = new AbortController();
  /** The failures that are left until the socket counts as broken. */
  #allowance: number = BROKEN.failures;
  /** Whether nothing has arrived since a socket broke. */
  #isDeaf = false;
  /**
   * Counts the datagrams that were sent with `isBulk` and whose callbacks have not run yet. Each socket gets a new
   * counter, because a broken socket may never run its callbacks.
   */
  #bulk = { queued: 0 };
  #replaced: Promise<void> | undefined;
  #closed: Promise<void> | undefined;

  constructor(socket: Socket, handlers: DatagramHandlers, longest: number) {
    this.#handlers = handlers;
    this.#longest = longest;
    const { address, port } = socket.address();
    this.#ipv6 = address.includes(":");
    this.address = canonicalSource(address, port);
    this.#listen(socket);
  }

  get queued(): number {
    if (this.#socket === undefined || this.#closed !== undefined) return 0;
    return HIDES_QUEUE ? this.#bulk.queued : this.#socket.getSendQueueCount?.() ?? 0;
  }

  send(bytes: Uint8Array, to: string, isBulk = false): void {
    const target = this.#targets.get(to) ?? this.#learn(to);
    if (target === undefined || this.#closed !== undefined) return;
    if (this.#allowance < BROKEN.failures) this.#allowance += 1;
    // The system may read the datagram after this call has returned, so it gets a copy.
    if (isBulk && HIDES_QUEUE) this.#sendCounted(Buffer.from(bytes), target);
    else this.#send(Buffer.from(bytes), target, SEND_ATTEMPTS);
  }

  close(): Promise<void> {
    this.#stop.abort();
    const socket = this.#socket;
    this.#closed ??= socket === undefined ? Promise.resolve(this.#replaced) : new Promise((resolve) => {
      // In Bun, close in the next turn of the event loop. Sends are still being retried in this one, and the member's
      // last message, which says that it leaves, may be among them.
      if (BLAMES_NEXT_SEND) setTimeout(() => socket.close(resolve));
      else socket.close(resolve);
    });
    return this.#closed;
  }

  #listen(socket: Socket): void {
    this.#socket = socket;
    this.#bulk = { queued: 0 };
    socket.on("message", (message: Uint8Array, remote: RemoteInfo) => {
      this.#allowance = BROKEN.failures;
      if (this.#isDeaf) this.#handlers.log?.("info", "socket-recovered", `The socket at ${this.address} works again`);
      this.#isDeaf = false;
      if (this.#closed === undefined) this.#handlers.onDatagram(message, this.#sources.of(remote.address, remote.port));
    });
    // Count the errors without looking at their codes, because Deno reports every failed receive as UNKNOWN.
    socket.on("error", (error: Error) => {
      if (this.#closed !== undefined || this.#socket !== socket || --this.#allowance > 0) return;
      this.#replaced = this.#replace(socket, error);
    });
  }

  async #replace(broken: Socket, { message }: Error): Promise<void> {
    const { signal } = this.#stop;
    this.#socket = undefined;
    release(broken);
    if (!this.#isDeaf) {
      this.#handlers.log?.(
        "warn",
        "socket-failed",
        `The socket at ${this.address} keeps failing (${message}); binding it anew until it works`,
      );
    }
    this.#isDeaf = true;
    await sleep(BROKEN.pause, signal);
    if (signal.aborted) return;
    try {
      const socket = await openSocket(this.address, this.#longest, signal, this.#handlers.log);
      this.#allowance = BROKEN.failuresAgain;
      if (signal.aborted) release(socket);
      else this.#listen(socket);
    } catch (error) {
      // Give up for good. Another process may have taken this address and be voting under it, so it would be unsafe to
      // wait for the address and resume.
      if (!signal.aborted) this.#handlers.onError(error as Error);
    }
  }

  #send(datagram: Uint8Array, target: Target, attempts: number): void {
    try {
      // Pass no callback unless it is needed. In Node it would add a tenth to a member's CPU time.
      if (!BLAMES_NEXT_SEND) return this.#socket?.send(datagram, target.port, target.host);
      this.#socket?.send(datagram, target.port, target.host, (error: NodeJS.ErrnoException | null) => {
        if (attempts > 1 && UNDELIVERED.has(error?.code ?? "")) this.#send(datagram, target, attempts - 1);
      });
    } catch {
      // A failed send counts as a lost datagram, which the protocol tolerates.
    }
  }

  #sendCounted(datagram: Uint8Array, target: Target): void {
    const bulk = this.#bulk;
    bulk.queued++;
    try {
      this.#socket?.send(datagram, target.port, target.host, () => bulk.queued--);
    } catch {
      bulk.queued--;
    }
  }

  #learn(to: string): Target | undefined {
    const target = parseTarget(to, this.#ipv6);
    return target && remember(this.#targets, LIMITS.cachedAddresses, to, target);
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
