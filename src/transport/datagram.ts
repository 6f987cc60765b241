/**
 * The library's network interface: datagrams between canonical addresses.
 *
 * @module
 */

import type { Log } from "../base/log/events.ts";

/** The callbacks of a bound socket. They must not throw. */
export interface DatagramHandlers {
  /**
   * Called for each incoming datagram. `from` is a canonical `ip:port`. Copy `bytes` to keep them, because they may be
   * a small view of a large buffer.
   */
  onDatagram(bytes: Uint8Array, from: string): void;
  /** Called if the socket is lost for good. A failed send or receive is only a lost datagram. */
  onError(error: Error): void;
  /** Logs failures that the socket is still retrying, and the recovery from them. */
  readonly log?: Log;
}

/** A bound socket. */
export interface Datagram {
  /** The bound address as a canonical `ip:port`. If port 0 was requested, this has the assigned port. */
  readonly address: string;
  /** The largest datagram that it can send, in bytes, if that is less than UDP allows. */
  readonly sendLimit?: number;
  /** How many datagrams wait for the operating system to take them. It may count only those sent with `isBulk`. */
  readonly queued?: number;
  /**
   * Sends one datagram, or drops it if it cannot be sent. Never throws. `bytes` may be changed afterwards. `isBulk`
   * marks a fragment of an application's message, whose sending is paced by `queued`.
   */
  send(bytes: Uint8Array, to: string, isBulk?: boolean): void;
  /** Closes the socket. No handler is called after the promise resolves. Safe to call more than once. */
  close(): Promise<void>;
}

/**
 * Binds a socket to `source`, a canonical `ip:port` (`[ip]:port` for IPv6; port 0 lets the system choose). Incoming
 * datagrams over `longest` bytes may be truncated. Transient failures are retried for a few seconds, or until `signal`
 * aborts.
 *
 * Rejects with AddressInUseError, BindError or PermissionError.
 */
export type Bind = (
  source: string,
  handlers: DatagramHandlers,
  longest: number,
  signal?: AbortSignal,
) => Promise<Datagram>;
