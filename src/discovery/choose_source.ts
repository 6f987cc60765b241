/**
 * Chooses the address of a member that has neither `source` nor `peers`. A wrong choice cannot give two leaders,
 * because members that cannot reach each other still agree on one through the witness.
 *
 * @module
 */

import type { NetworkInterfaceInfo } from "node:os";
import { canonicalHost, formatAddress } from "../base/address.ts";
import { DEFAULTS } from "../base/limits.ts";
import { isLocalOnly, LISTING_NEEDS, namedInterfaces } from "../transport/interfaces.ts";

/** Interfaces that lead to a machine's own containers and guests, or into a tunnel. */
const VIRTUAL = /^(?:docker|br-|veth|virbr|cni|flannel|cali|podman|lx[cd]|vmnet|vboxnet|bridge|u?tun|tailscale|wg)/iu;
const IPV4 = /^\d+\./u;
const PRIVATE_IPV4 = /^(?:10\.|172\.(?:1[6-9]|2\d|3[01])\.|192\.168\.)/u;
/**
 * The range of _anchor_ addresses. On an interface that also has a public address, an address in 10/8 may only be the
 * local end of a floating IP, which no peer can reach, as on DigitalOcean. So other private addresses are preferred to
 * it. It still beats a public address, because some providers put a real private network on that interface. Linode does
 * so in 192.168/16, which is therefore never taken for an anchor.
 */
const ANCHOR_RANGE = /^10\./u;
/** The best come first: the private network of Fly.io, private IPv4, any IPv4, private IPv6 and any other. */
const PREFERRED = [/^fdaa:/u, PRIVATE_IPV4, IPV4, /^f[cd]/u, /^/u];
const UNLISTED = "Cannot list this machine's addresses, so members on other machines cannot reach this one. " +
  `Set "source", or let it list them: ${LISTING_NEEDS}`;

type Interfaces = Readonly<Record<string, readonly Pick<NetworkInterfaceInfo, "address">[] | undefined>>;

/**
 * Returns the `ip:port` at which other machines most likely reach this one, or a loopback address if it has no other.
 */
export function chooseSource(warn: (text: string) => void, interfaces: Interfaces = namedInterfaces()): string {
  if (Object.keys(interfaces).length === 0) warn(UNLISTED);
  const found = Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    addresses.flatMap(({ address }) => canonicalHost(address) ?? []).filter(({ host }) => !isLocalOnly(host))
      // Linux lists an alias with a label, such as eth0:1, as an interface of its own.
      .map((address) => ({ address, link: name.replace(/:.*/u, "") }))
  );
  const publicLinks = new Set(found.filter(({ address }) => isPublicIpv4(address.host)).map(({ link }) => link));
  const ranked = found.map(({ address, link }) => {
    const rank = PREFERRED.findIndex((pattern) => pattern.test(address.host));
    const mayBeAnchor = ANCHOR_RANGE.test(address.host) && publicLinks.has(link);
    return { address, rank: VIRTUAL.test(link) ? PREFERRED.length + rank : rank, mayBeAnchor };
  });
  const [best] = ranked.sort((one, other) =>
    one.rank - other.rank || Number(one.mayBeAnchor) - Number(other.mayBeAnchor)
  );
  return formatAddress({ ...best?.address ?? { kind: "ipv4", host: "127.0.0.1" }, port: DEFAULTS.port });
}

function isPublicIpv4(host: string): boolean {
  return IPV4.test(host) && !PRIVATE_IPV4.test(host);
}
