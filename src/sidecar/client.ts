/**
 * Identifies clients by their socket's address, for per-client limits and for what only this machine may read.
 *
 * @module
 */

import { canonicalHost, isLoopback } from "../base/address.ts";

/** Istio's proxy passes on the requests of other pods from this address. Local programs connect from 127.0.0.1. */
const MESH_INBOUND = "127.0.0.6";

/**
 * Returns a client's key: its IPv4 or loopback address, or its IPv6 /64 prefix, because one machine can own a whole
 * /64.
 *
 * @param address The socket's remote IP address, or undefined if the connection is closed.
 *
 * @example
 * ```ts
 * import { clientOf } from "./client.ts";
 *
 * console.log(clientOf("::ffff:10.0.0.7"), clientOf("fd00:1:2:3::7")); // 10.0.0.7 fd00:1:2:3
 * ```
 */
export function clientOf(address: string | undefined): string {
  const known = address === undefined ? undefined : canonicalHost(address);
  if (known === undefined) return "";
  if (known.kind === "ipv4" || isLoopback(known.host)) return known.host;
  const [head = [], tail] = known.host.split("::").map((part) => part === "" ? [] : part.split(":"));
  const zeros = tail === undefined ? [] : new Array<string>(8 - head.length - tail.length).fill("0");
  return [...head, ...zeros, ...tail ?? []].slice(0, 4).join(":");
}

/** Whether a result of {@linkcode clientOf} is a program on this machine, or in this pod. */
export function isLocal(client: string): boolean {
  return isLoopback(client) && client !== MESH_INBOUND;
}

/** Counts a resource per client. */
export class PerClient {
  readonly #most: number;
  readonly #counts = new Map<string, number>();

  /** `most` is the limit per client. */
  constructor(most: number) {
    this.#most = most;
  }

  /** Increments the client's count. Returns false if it is at the limit. */
  add(client: string): boolean {
    const count = this.#counts.get(client) ?? 0;
    if (count >= this.#most) return false;
    this.#counts.set(client, count + 1);
    return true;
  }

  /** Decrements the client's count. */
  remove(client: string): void {
    const count = this.#counts.get(client) ?? 0;
    if (count > 1) this.#counts.set(client, count - 1);
    else this.#counts.delete(client);
  }
}
