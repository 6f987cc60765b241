/**
 * Binds a `node:dgram` socket. It retries temporary failures, and turns the others into errors that name a remedy.
 *
 * @module
 */

import type { Socket } from "node:dgram";
import process from "node:process";
import { parseAddress } from "../base/address.ts";
import { builtin } from "../base/builtin.ts";
import { sleep } from "../base/waits.ts";
import { AddressInUseError, BindError, PermissionError } from "../base/errors.ts";
import { isDeniedByNode } from "../base/permission.ts";
import { isOffline, localHosts } from "./interfaces.ts";
import type { Log } from "../base/log/events.ts";

const SYSTEM_BUFFER_BYTES = 1_048_576;
/** The least that Deno allocates for each datagram it receives. See `setReceiveBuffer`. */
const DATAGRAM_BUFFER_BYTES = 8192;
/** Deno reports a socket as closed before its port is free. Retry, so that a restarting service does not fail. */
const IN_USE = { tries: 10, pause: 20 } as const;
/**
 * A new IPv6 address cannot be bound until duplicate address detection (RFC 4862) completes, which takes a second or
 * two, and DHCP takes as long. Retry, so that services on a freshly booted machine do not fail.
 */
const NOT_UP = { tries: 50, pause: 100 } as const;

/** Binds a socket for `bindUdp`, which describes the parameters and errors. */
export async function openSocket(
  source: string,
  longest: number,
  signal: AbortSignal,
  log: Log | undefined,
): Promise<Socket> {
  const { host, port, kind } = parseAddress(source, { action: "Cannot bind", label: "source", portZero: true });
  let hasWarned = false;
  if (kind === "name") throw new TypeError(`Cannot bind: "source" must be an IP address and a port, got "${source}"`);
  const ipv6 = kind === "ipv6";
  for (let tries = 1;; tries++) {
    const socket = builtin("node:dgram").createSocket({ type: ipv6 ? "udp6" : "udp4", lookup: answerLiteral });
    try {
      await bound(socket, host, port);
      setReceiveBuffer(socket, longest);
      if (hasWarned) log?.("info", "socket-recovered", `The address of ${source} is up now`);
      return socket;
    } catch (error) {
      release(socket);
      const passing = passingOf(error, host);
      if (passing === undefined || tries >= passing.tries || signal.aborted) throw explain(error, source);
      if (passing === NOT_UP && tries === 1) {
        const seconds = passing.tries * passing.pause / 1000;
        hasWarned = true;
        log?.(
          "warn",
          "socket-failed",
          `Cannot bind ${source} yet: the address is not up on this machine; trying again for ${seconds} s`,
        );
      }
      await sleep(passing.pause, signal);
    }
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
 * The socket's `lookup`, which returns the host unchanged because it is always an IP address. The default would cost a
 * turn of the event loop or a thread.
 */
function answerLiteral(
  host: string,
  _options: unknown,
  callback: (error: null, address: string, family: number) => void,
): void {
  callback(null, host, host.includes(":") ? 6 : 4);
}

/** Returns the retry count and delay for a transient bind error, or undefined for other errors. */
function passingOf(error: unknown, host: string): typeof IN_USE | typeof NOT_UP | undefined {
  const { code } = error as { code?: string };
  if (code === "EADDRINUSE") return IN_USE;
  if (code !== "EADDRNOTAVAIL") return undefined;
  const local = localHosts();
  // Fail immediately if the interfaces are known and up, and none has the address.
  return local.size === 0 || local.has(host) || isOffline(local) ? NOT_UP : undefined;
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
  if (isDeniedByNode(error)) {
    return new PermissionError(`Cannot bind ${source}: Node has no permission for it; run with --allow-net`, options);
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
 * buffers. The system's buffer stays smaller in Deno, so it loses bursts of large messages sooner than Node.
 */
function setReceiveBuffer(socket: Socket, longest: number): void {
  const isDeno = "deno" in process.versions;
  // Keep Deno's large default on Windows, which fails a receive instead of truncating an oversized datagram. Any sender
  // could cause such failures.
  if (isDeno && process.platform === "win32") return;
  try {
    socket.setRecvBufferSize(isDeno ? Math.max(longest, DATAGRAM_BUFFER_BYTES) : SYSTEM_BUFFER_BYTES);
  } catch {
    // The default size will do: it holds a few hundred heartbeats.
  }
}
