/**
 * The addresses of this machine.
 *
 * @module
 */

import type { NetworkInterfaceInfo } from "node:os";
import { canonicalHost } from "../base/address.ts";
import { builtin } from "../base/builtin.ts";
import { isGranted } from "../base/permission.ts";

/** What a process needs to list the interfaces, in the words of a message. */
export const LISTING_NEEDS = "Deno needs --allow-sys=networkInterfaces, and a sandbox such as systemd's " +
  "RestrictAddressFamilies must allow AF_NETLINK";

/**
 * Returns the canonical IP addresses of this machine's interfaces. The set is empty if they cannot be listed (see
 * {@linkcode namedInterfaces}).
 */
export function localHosts(): ReadonlySet<string> {
  return new Set(localInterfaces().map(({ address }) => canonicalHost(address)?.host ?? address));
}

/** Whether the result of {@linkcode localHosts} has only loopback and link-local addresses, as early in a boot. */
export function isOffline(hosts: ReadonlySet<string>): boolean {
  return hosts.size > 0 && hosts.values().every(isLocalOnly);
}

/** Whether a canonical IP address is a loopback or link-local one. */
export function isLocalOnly(host: string): boolean {
  return /^(?:127\.|169\.254\.|::1$|fe80:)/u.test(host);
}

/** Returns the addresses of this machine's interfaces with their subnets, or none if they cannot be listed. */
export function localInterfaces(): NetworkInterfaceInfo[] {
  return Object.values(namedInterfaces()).flatMap((addresses) => addresses ?? []);
}

/** Returns this machine's addresses by the name of their interface, or none if Deno or a sandbox withholds them. */
export function namedInterfaces(): Readonly<Record<string, NetworkInterfaceInfo[] | undefined>> {
  if (!isGranted({ name: "sys", kind: "networkInterfaces" })) return {};
  try {
    return builtin("node:os").networkInterfaces();
  } catch {
    // Linux lists them through a netlink socket, which a sandbox may forbid. The error differs by sandbox and runtime.
    return {};
  }
}
