/**
 * Chooses the address of a member that has neither `source` nor `peers`. A wrong choice is safe, because members that
 * cannot reach each other elect one through the witness.
 *
 * @module
 */

import type { NetworkInterfaceInfo } from "node:os";
import { canonicalHost, formatAddress } from "../base/address.ts";
import { DEFAULTS } from "../base/limits.ts";
import { isLocalOnly, namedInterfaces } from "../transport/interfaces.ts";

/** Interfaces that lead to a machine's own containers and guests, or into a tunnel. */
const VIRTUAL = /^(?:docker|br-|veth|virbr|cni|flannel|cali|podman|lx[cd]|vmnet|vboxnet|bridge|u?tun|tailscale|wg)/iu;
/** The best come first: the private network of Fly.io, private IPv4, any IPv4, private IPv6 and any other. */
const PREFERRED = [/^fdaa:/u, /^(?:10\.|172\.(?:1[6-9]|2\d|3[01])\.|192\.168\.)/u, /^\d+\./u, /^f[cd]/u, /^/u];
const UNLISTED = "Cannot list this machine's addresses, so members on other machines cannot reach this one. Run Deno " +
  'with --allow-sys=networkInterfaces, or set "source"';

type Interfaces = Readonly<Record<string, readonly Pick<NetworkInterfaceInfo, "address">[] | undefined>>;

/** Returns the `ip:port` at which other machines most likely reach this one, or a loopback address if it has no other. */
export function chooseSource(warn: (text: string) => void, interfaces: Interfaces = namedInterfaces()): string {
  if (Object.keys(interfaces).length === 0) warn(UNLISTED);
  const ranked = Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    addresses.flatMap(({ address }) => canonicalHost(address) ?? []).filter(({ host }) => !isLocalOnly(host))
      .map((address) => {
        const rank = PREFERRED.findIndex((pattern) => pattern.test(address.host));
        return { address, rank: VIRTUAL.test(name) ? PREFERRED.length + rank : rank };
      })
  );
  const [best] = ranked.sort((one, other) => one.rank - other.rank);
  return formatAddress({ kind: "ipv4", host: "127.0.0.1", ...best?.address, port: DEFAULTS.port });
}
