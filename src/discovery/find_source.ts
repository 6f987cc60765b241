/**
 * Finds the member's own address when `source` is a host name or a wildcard, or is left out.
 *
 * @module
 */

import { type Address, canonicalHost, formatAddress, isLoopback } from "../base/address.ts";
import { Backoff } from "../base/backoff.ts";
import { sleep } from "../base/waits.ts";
import { SourceError } from "../base/errors.ts";
import { isOffline, LISTING_NEEDS, localHosts } from "../transport/interfaces.ts";
import { isLocalhost } from "../transport/name_files.ts";
import { systemNames } from "../transport/names.ts";
import { canBind, routeFrom } from "../transport/routes.ts";
import { chooseSource } from "./choose_source.ts";
import type { Resolve } from "./static_peers.ts";
import type { Log } from "../base/log/events.ts";
import { TroubleLog } from "../base/log/trouble.ts";

/** The candidates for this member's address. */
export interface SourceSearch {
  /**
   * The host name in `source`. Without one, the member looks for itself in `peers`. Without either, it chooses an
   * address.
   */
  readonly name: Address | undefined;
  /** The distinct entries of `peers`; undefined if it is a discovery, or left out. */
  readonly peers: readonly Address[] | undefined;
  /** The port of a wildcard in `source`. Only an entry of `peers` with that port can be this member. */
  readonly port?: number;
}

/** The network queries that the search needs. */
export interface LocalNetwork {
  /** The addresses of this machine's interfaces; empty if they cannot be listed. */
  hosts(): ReadonlySet<string>;
  readonly resolve: Resolve;
  readonly canBind: typeof canBind;
  readonly routeFrom: typeof routeFrom;
}

const THIS_MACHINE: LocalNetwork = { hosts: localHosts, resolve: systemNames.addresses, canBind, routeFrom };

/** The name in `source` or one entry of `peers`, compared with this machine's addresses. */
interface Comparison {
  readonly entry: Address;
  /** The entry's resolved addresses. */
  readonly addresses: readonly Address[];
  /** The address to bind, if the entry is this machine. */
  readonly own: Address | undefined;
}

/** Why a search has found no address. */
interface Miss {
  /** The problem, and what was compared. */
  readonly text: string;
  /** Whether a later search may succeed, because a DNS record or a network interface may only be late. */
  readonly mayPass: boolean;
}

/** Options for {@linkcode findSource}. */
export interface FindOptions {
  readonly signal: AbortSignal;
  readonly log: Log;
  /** How long the search is repeated, in ms. */
  readonly searchTime?: number;
  readonly network?: LocalNetwork;
}

/**
 * How long the search is repeated by default, in ms. It outlasts the 30 s for which CoreDNS caches a missing or old
 * record.
 */
const SEARCH_TIME = 40_000;
/** The first and the longest pause between two searches, in ms. */
const SEARCH_PAUSE = { first: 100, longest: 1000 } as const;

/**
 * Returns the `ip:port` to bind. Unless exactly one candidate is this machine, it rejects with a SourceError that lists
 * what was compared. If a late DNS record or interface could be the cause, it first warns and keeps searching for
 * `searchTime`.
 */
export async function findSource(search: SourceSearch, options: FindOptions): Promise<string> {
  const { signal, log, searchTime = SEARCH_TIME, network = THIS_MACHINE } = options;
  if (search.name === undefined && search.peers === undefined) {
    return chooseSource((text) => log("warn", "configuration", text));
  }
  const trouble = new TroubleLog(log, "socket");
  const deadline = performance.now() + searchTime;
  const backoff = new Backoff(SEARCH_PAUSE.first, SEARCH_PAUSE.longest);
  while (true) {
    const found = await searchOnce(search, signal, network);
    signal.throwIfAborted();
    if (typeof found === "string") {
      trouble.recover(performance.now(), `This member has found its address, ${found}`);
      return found;
    }
    if (!found.mayPass || performance.now() >= deadline) {
      const remedy = search.port === undefined ? "" : ', and list that in "peers". Behind NAT, set "advertise" instead';
      throw new SourceError(`Cannot join: ${found.text}. Set "source" to this member's ip:port${remedy}`);
    }
    const text = `Cannot join yet: ${found.text}. Trying again for ${searchTime / 1000} s`;
    trouble.fail(performance.now(), { text, isError: false });
    await sleep(backoff.next(), signal);
    signal.throwIfAborted();
  }
}

async function searchOnce(
  { name, peers, port }: SourceSearch,
  signal: AbortSignal,
  network: LocalNetwork,
): Promise<string | Miss> {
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
  const entries = name === undefined ? peers?.filter((peer) => port === undefined || peer.port === port) : [name];
  const candidates = await compareAll(entries);
  const matches = candidates.filter(({ own }) => own !== undefined);
  if (matches.length !== 1) {
    const those = port === undefined ? '"peers"' : `"peers" with port ${port}`;
    const count = matches.length === 0 ? `none of ${those} is` : `${matches.length} of ${those} are`;
    const text = missText(`${name === undefined ? count : '"source" is not'} this machine`, candidates, hosts);
    // Retry even if every name resolves, since DNS may still give the address of the container that this one replaces.
    const hasNames = candidates.some(({ entry }) => entry.kind === "name");
    return { text, mayPass: matches.length === 0 && (hasNames || isOffline(hosts)) };
  }
  const { entry } = matches[0]!;
  const own = matches[0]!.own!;
  if (entry.kind !== "name" || isLocalhost(entry.host) || !isLoopback(own.host)) return formatAddress(own);
  // The name resolves to a loopback address, which other machines cannot reach. Debian maps a machine's own name to
  // 127.0.1.1. If any peer is remote, use the local address of the route to that peer instead.
  const all = name === undefined && port === undefined ? candidates : await compareAll(peers);
  const remote = all.filter(({ own }) => own === undefined);
  if (peers !== undefined && remote.length === 0) return formatAddress(own);
  for (const target of remote.flatMap(({ addresses }) => addresses)) {
    const host = await network.routeFrom(target);
    if (host !== undefined) return formatAddress({ ...target, host, port: own.port });
  }
  return {
    text: missText(`${entry.host} is a loopback address here, and no route to a peer shows another`, candidates, hosts),
    mayPass: isOffline(hosts) || remote.some(({ addresses }) => addresses.length === 0),
  };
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
    // All of a name's addresses must be local. One is not enough, because many machines have a bridge with the same
    // address.
    if (!isLocal) return loopback;
  }
  return others[0] ?? loopback;
}

function missText(problem: string, compared: readonly Comparison[], hosts: ReadonlySet<string>): string {
  const entries = compared.map(({ entry, addresses, own }) => {
    const resolved = addresses.map(({ host }) => host).join(" and ") || "does not resolve";
    const notes = [...entry.kind === "name" ? [resolved] : [], ...own === undefined ? [] : ["this machine"]];
    return formatAddress(entry) + (notes.length > 0 ? ` (${notes.join(", ")})` : "");
  });
  const local = hosts.size > 0
    ? `the local addresses ${[...hosts].join(", ")}`
    : `the addresses that can be bound here (to list the local addresses, ${LISTING_NEEDS})`;
  return `${problem}. Compared ${entries.join(", ")} with ${local}`;
}
