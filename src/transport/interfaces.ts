/**
 * The addresses of this machine.
 *
 * @module
 */

import type { NetworkInterfaceInfo } from "node:os";
import { canonicalHost } from "../base/address.ts";
import { builtin } from "../base/builtin.ts";
import { isGranted } from "../base/permission.ts";

/**
 * Returns the canonical IP addresses of this machine's interfaces. The set is empty if the runtime withholds them (Deno
 * without `--allow-sys`).
 */
export function localHosts(): ReadonlySet<string> {
  return new Set(localInterfaces().map(({ address }) => canonicalHost(address)?.host ?? address));
}

/** Whether the result of {@linkcode localHosts} has only loopback and link-local addresses, as early in a boot. */
export function isOffline(hosts: ReadonlySet<string>): boolean {
  return hosts.size > 0 && [...hosts].every(isLocalOnly);
}

/** Whether a canonical IP address is a loopback or link-local one. */
export function isLocalOnly(host: string): boolean {
  return /^(?:127\.|169\.254\.|::1$|fe80:)/u.test(host);
}

/** Returns the addresses of this machine's interfaces with their subnets, or none if the runtime withholds them. */
export function localInterfaces(): NetworkInterfaceInfo[] {
  return Object.values(namedInterfaces()).flatMap((addresses) => addresses ?? []);
}

/** Returns this machine's addresses by the name of their interface, or none if the runtime withholds them. */
export function namedInterfaces(): Readonly<Record<string, NetworkInterfaceInfo[] | undefined>> {
  return isGranted({ name: "sys", kind: "networkInterfaces" }) ? builtin("node:os").networkInterfaces() : {};
}
