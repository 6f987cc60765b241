/**
 * Detects aliases of this member's advertised address.
 *
 * @module
 */

import { type Address, canonicalAddress, isLoopback } from "../base/address.ts";

/**
 * Whether a resolved address is an alias of this member. Debian resolves a machine's own name to 127.0.1.1, and a
 * multihomed machine may resolve it to an address that the member does not advertise. Members on one machine are
 * distinguished by port, or by address if they bind different loopback addresses.
 *
 * `local` is empty if the machine's addresses cannot be listed. A member whose host name resolves to an address that it
 * does not advertise then counts itself twice. That is safe, but in a list of three it needs the votes of both others.
 */
export function isOwnAddress(host: string, port: number, source: string, local: ReadonlySet<string>): boolean {
  const own = hostOf(source);
  if (own === undefined || own.port !== port || own.host === host) return false;
  return isLoopback(host) ? !isLoopback(own.host) : local.has(host);
}

function hostOf(source: string): Pick<Address, "host" | "port"> | undefined {
  const canonical = canonicalAddress(source);
  if (canonical === undefined) return undefined;
  const colon = canonical.lastIndexOf(":");
  return { host: canonical.slice(0, colon).replace(/^\[|\]$/gu, ""), port: Number(canonical.slice(colon + 1)) };
}
