/**
 * Finds the member's own address when `source` is a host name, or is left out.
 *
 * @module
 */

import { type Address, canonicalHost, formatAddress } from "../base/address.ts";
import { SourceError } from "../errors.ts";
import { localHosts } from "../transport/interfaces.ts";
import { isLocalhost } from "../transport/name_files.ts";
import { systemNames } from "../transport/names.ts";
import { canBind, routeFrom } from "../transport/routes.ts";
import { isLoopback } from "./own_addresses.ts";
import type { Resolve } from "./static_peers.ts";

/** The candidates for this member's address. */
export interface SourceSearch {
  /** The host name in `source`. Without one, the member is one of `peers`. */
  readonly name: Address | undefined;
  /** The distinct entries of `peers`; undefined if it is a discovery. */
  readonly peers: readonly Address[] | undefined;
}

/** The network queries that the search needs. */
export interface LocalNetwork {
  /** The addresses of its interfaces; empty if they cannot be listed. */
  hosts(): ReadonlySet<string>;
  readonly resolve: Resolve;
  readonly canBind: typeof canBind;
  readonly routeFrom: typeof routeFrom;
}

const THIS_MACHINE: LocalNetwork = { hosts: localHosts, resolve: systemNames.addresses, canBind, routeFrom };

/** One entry, compared with this machine. */
interface Comparison {
  readonly entry: Address;
  /** The entry's resolved addresses. */
  readonly addresses: readonly Address[];
  /** The address to bind, if the entry is this machine. */
  readonly own: Address | undefined;
}

/** The `ip:port` to bind. Rejects with a SourceError that lists what was compared, unless exactly one candidate is this machine. */
export async function findSource(
  { name, peers }: SourceSearch,
  signal: AbortSignal,
  network: LocalNetwork = THIS_MACHINE,
): Promise<string> {
  const hosts = network.hosts();
  const family = peers?.find(({ kind }) => kind !== "name")?.kind ?? "ipv4";
  const compareAll = async (entries: readonly Address[] = []): Promise<Comparison[]> => {
    const compared: Comparison[] = [];
    for (const entry of entries) {
      const addresses = await resolveEntry(entry, family, network, signal);
      signal.throwIfAborted();
      compared.push({ entry, addresses, own: await ownAmong(addresses, hosts, network) });
    }
    return compared;
  };
  const candidates = await compareAll(name === undefined ? peers : [name]);
  const matches = candidates.filter(({ own }) => own !== undefined);
  if (matches.length !== 1) {
    const count = matches.length === 0 ? 'none of "peers" is' : `${matches.length} of "peers" are`;
    throw sourceError(`${name === undefined ? count : '"source" is not'} this machine`, candidates, hosts);
  }
  const { entry } = matches[0]!;
  const own = matches[0]!.own!;
  if (entry.kind !== "name" || isLocalhost(entry.host) || !isLoopback(own.host)) return formatAddress(own);
  // Debian maps a machine's own name to 127.0.1.1, which other machines cannot reach.
  const remote = (name === undefined ? candidates : await compareAll(peers)).filter(({ own }) => own === undefined);
  if (peers !== undefined && remote.length === 0) return formatAddress(own);
  for (const target of remote.flatMap(({ addresses }) => addresses)) {
    const host = await network.routeFrom(target);
    if (host !== undefined) return formatAddress({ ...target, host, port: own.port });
  }
  throw sourceError(
    `${entry.host} is a loopback address here, and no route to a peer shows another`,
    candidates,
    hosts,
  );
}

/** The IP addresses of an entry: those of the preferred family, if it has any. */
async function resolveEntry(
  entry: Address,
  family: Address["kind"],
  network: LocalNetwork,
  signal: AbortSignal,
): Promise<Address[]> {
  if (entry.kind !== "name") return [entry];
  const answers = await network.resolve(entry.host, signal).catch(() => []);
  const all = answers.flatMap((answer) => canonicalHost(answer) ?? []).map((host) => ({ ...host, port: entry.port }));
  const preferred = all.filter(({ kind }) => kind === family);
  return preferred.length > 0 ? preferred : all;
}

async function ownAmong(
  addresses: readonly Address[],
  hosts: ReadonlySet<string>,
  network: LocalNetwork,
): Promise<Address | undefined> {
  const loopback = addresses.find(({ host }) => isLoopback(host));
  const others = addresses.filter(({ host }) => !isLoopback(host));
  for (const address of others) {
    const isLocal = hosts.size > 0 ? hosts.has(address.host) : await network.canBind(address);
    // All must be local: many machines have a bridge with the same address.
    if (!isLocal) return loopback;
  }
  return others[0] ?? loopback;
}

function sourceError(problem: string, compared: readonly Comparison[], hosts: ReadonlySet<string>): SourceError {
  const entries = compared.map(({ entry, addresses, own }) => {
    const resolved = addresses.map(({ host }) => host).join(" and ") || "does not resolve";
    const notes = [...entry.kind === "name" ? [resolved] : [], ...own === undefined ? [] : ["this machine"]];
    return formatAddress(entry) + (notes.length > 0 ? ` (${notes.join(", ")})` : "");
  });
  const local = hosts.size > 0
    ? `the local addresses ${[...hosts].join(", ")}`
    : "the addresses that can be bound here (--allow-sys=networkInterfaces lets Deno list the local addresses)";
  return new SourceError(
    `Cannot join: ${problem}. Compared ${entries.join(", ")} with ${local}. Set "source" to this member's ip:port`,
  );
}
