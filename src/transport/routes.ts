/**
 * Queries the kernel about addresses and routes, without sending anything.
 *
 * @module
 */

import type { Socket } from "node:dgram";
import { once } from "node:events";
import { type Address, canonicalHost } from "../base/address.ts";
import { builtin } from "../base/builtin.ts";
import { localInterfaces } from "./interfaces.ts";
import { release } from "./open_socket.ts";
import { untraced } from "../base/tracing.ts";

/** Whether a socket can be bound to the IP address. */
export async function canBind(address: Address): Promise<boolean> {
  return await localEnd(
    address,
    "listening",
    (socket) => socket.bind({ address: address.host, port: 0, exclusive: true }),
  ) !== undefined;
}

/** The IP address from which this machine would send to `target`; undefined if it has no route. */
export async function routeFrom(target: Address): Promise<string | undefined> {
  return await localEnd(target, "connect", (socket) => socket.connect(target.port, target.host)) ?? inSubnetOf(target);
}

/**
 * Returns this machine's address in the target's subnet. It is the fallback for Deno, where connecting a UDP socket
 * does not choose a local address.
 */
function inSubnetOf({ kind, host }: Address): string | undefined {
  if (kind === "name") return undefined;
  const { BlockList } = builtin("node:net");
  const found = localInterfaces().find(({ address, cidr, family }) => {
    if (cidr === null || family.toLowerCase() !== kind) return false;
    const subnet = new BlockList();
    subnet.addSubnet(address, Number(cidr.split("/")[1]), kind);
    return subnet.check(host, kind);
  });
  return found && canonicalHost(found.address)?.host;
}

async function localEnd({ kind }: Address, event: string, open: (socket: Socket) => void): Promise<string | undefined> {
  const socket = builtin("node:dgram").createSocket(kind === "ipv6" ? "udp6" : "udp4");
  try {
    const opened = once(socket, event);
    // Node calls `dns.lookup` even for an IP address, which must not show in the application's traces.
    await untraced(() => {
      open(socket);
      return opened;
    });
    const host = canonicalHost(socket.address().address)?.host;
    return host === "0.0.0.0" || host === "::" ? undefined : host;
  } catch {
    return undefined;
  } finally {
    release(socket);
  }
}
