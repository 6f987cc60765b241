/**
 * Discovers peers from a DNS name that resolves to all of them.
 *
 * @module
 */

import { canonicalHost, formatAddress, parseAddress } from "../base/address.ts";
import { Checks } from "../base/checks.ts";
import { describe } from "../base/errors.ts";
import type { Discovery, DiscoveryContext, DiscoveryUpdate } from "./discovery.ts";
import { localHosts } from "../transport/interfaces.ts";
import { systemNames } from "../transport/names.ts";
import { lookUpPause } from "./look_up_pause.ts";
import { isOwnAddress } from "./own_addresses.ts";
import { PartialAnswers } from "./partial_answers.ts";
import { sleep } from "../base/waits.ts";
import { RECOVERED } from "./discovery_logger.ts";

/**
 * Resolves DNS names. The library always passes a signal. It is declared as a rest parameter, so that other callers may
 * omit it and implementations need not check for `undefined`.
 */
export interface DnsResolver {
  /**
   * Looks up A and AAAA records.
   *
   * @param host The name to resolve.
   * @param signal Aborts when the result is no longer needed.
   * @returns The IP addresses.
   */
  addresses(host: string, ...signal: AbortSignal[]): Promise<readonly string[]>;
  /**
   * Looks up SRV records.
   *
   * @param host The SRV name.
   * @param signal Aborts when the result is no longer needed.
   * @returns The name and port of each target.
   */
  services(
    host: string,
    ...signal: AbortSignal[]
  ): Promise<readonly { readonly name: string; readonly port: number }[]>;
}

/** Options for {@linkcode dnsPeers}. */
export interface DnsPeersOptions {
  /**
   * A name whose A and AAAA records list all members, such as the headless Service `app.default.svc`. It can also be an
   * SRV name, which starts with an underscore and must be fully qualified:
   * `_election._udp.app.default.svc.cluster.local`.
   */
  readonly host: string;
  /** The UDP port of every member. Required, except for SRV names, whose records carry the port. */
  readonly port?: number;
  /**
   * Time between lookups in ms, with 20% jitter.
   *
   * @default 5000
   */
  readonly refresh?: number;
  /**
   * A custom resolver.
   *
   * @default The system's name resolution
   */
  readonly resolver?: DnsResolver;
}

const DNS_OPTIONS = ["host", "port", "refresh", "resolver"];
const DNS_REFRESH = 5000;
const FIRST_RETRY = 200;

/**
 * Discovers peers by polling DNS. Uses all addresses that have the same IP family as this member. Known peers are kept
 * while the name does not resolve.
 *
 * A reply may hold only a part of the list. So the address of a live member is dropped only after many replies in a row
 * have lacked it: 20 times the number of known addresses, divided by the number of addresses in the reply. It is
 * dropped at once if `clusterSize` shows that the reply is the whole list.
 *
 * Route 53 and Cloud Map send such partial replies. With those and fixed voters, wait until a replaced voter has
 * stopped before you replace the next. Remove an SRV record before its target, because one target that does not resolve
 * fails the lookup, and a starting member then finds no peers.
 *
 * In Kubernetes, point it at a headless Service with `publishNotReadyAddresses`. This needs no permissions. Because of
 * DNS caching, new pods are found within 5 to 30 s.
 *
 * @param options The name to resolve and how to poll it.
 * @returns A discovery to pass as `peers`.
 * @throws {TypeError | RangeError} If an option is invalid.
 *
 * @example
 * ```ts
 * import { dnsPeers } from "@polis/democracy/kubernetes";
 *
 * const stop = new AbortController();
 * const peers = dnsPeers({ host: "localhost", port: 12345 });
 * for await (const update of peers.watch({ signal: stop.signal, source: "127.0.0.1:12345", logger: console })) {
 *   console.log(update.peers); // ["127.0.0.1:12345"]
 *   stop.abort();
 * }
 * ```
 */
export function dnsPeers(options: DnsPeersOptions): Discovery {
  return new DnsPeers(options);
}

class DnsPeers implements Discovery {
  readonly #host: string;
  readonly #port: number | undefined;
  readonly #refresh: number;
  readonly #resolver: DnsResolver;

  constructor(options: DnsPeersOptions) {
    new Checks("find peers by DNS").known(options, DNS_OPTIONS);
    const { host, port, refresh = DNS_REFRESH, resolver = systemNames } = options;
    if (typeof host !== "string" || !/^[a-z0-9_]([a-z0-9_.-]{0,251}[a-z0-9_.])?$/iu.test(host)) {
      throw new TypeError(`"host" must be a host name without a port, got ${describe(host)}`);
    }
    const srv = host.startsWith("_");
    if (srv && port !== undefined) {
      throw new TypeError(`"port" must be left out, because SRV records have one, got ${port}`);
    }
    if (!srv && typeof port !== "number") throw new TypeError(`"port" must be a port number, got ${describe(port)}`);
    if (port !== undefined && (!Number.isInteger(port) || port < 1 || port > 65_535)) {
      throw new RangeError(`"port" must be a port from 1 to 65535, got ${port}`);
    }
    if (typeof refresh !== "number" || !(refresh >= 10 && refresh <= 86_400_000)) {
      throw new RangeError(`"refresh" must be from 10 to 86400000 ms, got ${describe(refresh)}`);
    }
    this.#host = host;
    this.#port = port;
    this.#refresh = refresh;
    this.#resolver = resolver;
  }

  async *watch(context: DiscoveryContext): AsyncGenerator<DiscoveryUpdate, void, void> {
    const { signal, logger, source, isAlive, clusterSize } = context;
    const answers = new PartialAnswers((address) => address === source || isAlive?.(address) === true, clusterSize);
    let before: string | undefined;
    let failures = 0;
    while (!signal.aborted) {
      try {
        const peers = answers.take(await this.#look(context));
        if (signal.aborted) return;
        if (failures > 0) logger.info(`"${this.#host}" resolves again`, RECOVERED);
        if (failures > 0) context.onStale?.(false);
        failures = 0;
        if (peers.join() !== before) {
          before = peers.join();
          yield { peers };
        }
      } catch (error) {
        if (signal.aborted) return;
        context.onStale?.(true);
        if (failures++ === 0) {
          logger.warn(`Cannot resolve "${this.#host}": keeping the peers known so far, and trying again`, error);
        }
      }
      await sleep(lookUpPause(failures, FIRST_RETRY, this.#refresh), signal);
    }
  }

  /** Resolves the peers. Rejects if no address matches this member's IP family. */
  async #look({ source, signal }: DiscoveryContext): Promise<readonly string[]> {
    const found = this.#port === undefined
      ? await this.#lookServices(signal)
      : addressesOf(await this.#resolver.addresses(this.#host, signal), this.#port);
    const kind = source.startsWith("[") ? "ipv6" : "ipv4";
    const peers = [...found].filter((address) => address.startsWith("[") === (kind === "ipv6"));
    if (peers.length > 0) return withSelf(peers, source);
    throw new Error(found.size === 0 ? "It has no address" : `It has ${found.size} addresses, but none is ${kind}`);
  }

  /** Resolves SRV targets. One failure fails the whole lookup, because skipping a target would remove a voter. */
  async #lookServices(signal: AbortSignal): Promise<ReadonlySet<string>> {
    const targets = await this.#resolver.services(this.#host, signal);
    const found = await Promise.all(
      targets.map(async ({ name, port }) => addressesOf(await this.#resolver.addresses(name, signal), port)),
    );
    return new Set(found.flatMap((addresses) => [...addresses]));
  }
}

function addressesOf(answers: readonly string[], port: number): ReadonlySet<string> {
  const hosts = answers.map(canonicalHost).filter((host) => host !== undefined);
  return new Set(hosts.map((host) => formatAddress({ ...host, port })));
}

/** Replaces each peer that is only another address of this member by `source`, unless `source` is already listed. */
function withSelf(peers: readonly string[], source: string): string[] {
  if (peers.includes(source)) return [...peers];
  const local = localHosts();
  return [
    ...new Set(peers.map((peer) => {
      const { host, port } = parseAddress(peer, { label: "peer" });
      return isOwnAddress(host, port, source, local) ? source : peer;
    })),
  ];
}
