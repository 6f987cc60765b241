/**
 * Discovers peers from a fixed list. The addresses behind its host names may change.
 *
 * @module
 */

import { LinkedController, onAbort } from "../base/abort.ts";
import { type Address, formatAddress, parseAddress } from "../base/address.ts";
import type { Discovery, DiscoveryContext, DiscoveryUpdate } from "./discovery.ts";
import { lookUpPause } from "./look_up_pause.ts";
import { NamedPeer, type PeerContext } from "./named_peer.ts";
import { localHosts } from "../transport/interfaces.ts";
import { systemNames } from "../transport/names.ts";
import { sleep } from "../base/waits.ts";

/** Resolves a host name to IP addresses. Rejects if there are none or `signal` aborts. */
export type Resolve = (host: string, signal: AbortSignal) => Promise<readonly string[]>;

/** Options for {@linkcode StaticPeers}. Durations are in ms. */
export interface StaticPeersOptions {
  /** The number of voters. Defaults to the number of distinct entries, plus this member if it is not listed. */
  readonly clusterSize?: number;
  /** Defaults to the system's name resolution (see `systemNames`). */
  readonly resolve?: Resolve;
  /** Time between successful lookups, and the maximum retry delay, in ms. Defaults to 5000. */
  readonly refresh?: number;
  /** Delay after the first failed lookup, in ms. Doubles with each failure. Defaults to 200. */
  readonly retry?: number;
}

/**
 * How long one of a name's addresses has to respond before the next is tried, in ms, unless the context has `responseTime`.
 */
const FIRST_SIGN = 2000;
/** How many times a name's addresses are checked for a live member within the time that one address has to respond. */
const CHECKS_PER_ADDRESS = 4;

/**
 * Discovers peers from a fixed list of `host:port` entries. IP addresses appear immediately in the first update. Host
 * names are retried until they resolve and then refreshed every 5 s, to find peers that return with a new address.
 * Failed lookups are logged and never throw.
 *
 * @throws {TypeError | RangeError} If an entry is not a valid address.
 *
 * @example
 * ```ts
 * import { StaticPeers } from "./static_peers.ts";
 *
 * const peers = new StaticPeers(["10.0.0.7:12345", "10.0.0.8:12345", "10.0.0.9:12345"]);
 * const { signal } = new AbortController();
 * for await (const update of peers.watch({ signal, source: "10.0.0.7:12345", logger: console })) {
 *   console.log(update.clusterSize); // 3
 * }
 * ```
 */
export class StaticPeers implements Discovery {
  readonly #entries: ReadonlyMap<string, Address>;
  readonly #clusterSize: number | undefined;
  readonly #resolve: Resolve;
  readonly #refresh: number;
  readonly #retry: number;

  /** `peers` may contain duplicates and this member's own address. */
  constructor(peers: readonly string[], options: StaticPeersOptions = {}) {
    const addresses = peers.map((peer, index) => parseAddress(peer, { label: `peers[${index}]` }));
    this.#entries = new Map(addresses.map((address) => [formatAddress(address), address]));
    this.#clusterSize = options.clusterSize;
    this.#resolve = options.resolve ?? systemNames.addresses;
    this.#refresh = options.refresh ?? 5000;
    this.#retry = options.retry ?? 200;
  }

  /**
   * Yields the IP addresses immediately, then an update whenever a name's address changes. Ends after the first update
   * if there are no host names.
   */
  async *watch(context: DiscoveryContext): AsyncGenerator<DiscoveryUpdate, void, void> {
    const names: NamedPeer[] = [];
    for (const [entry, address] of this.#entries) {
      if (address.kind === "name") names.push(new NamedPeer(entry, address));
    }
    if (context.signal.aborted) return;
    const peerContext = peerContextOf(context, names.length === 0 ? new Set() : localHosts());
    yield this.#update(names, peerContext);
    if (names.length === 0) return;

    using stop = new LinkedController(context.signal);
    const changes = new Changes(stop.signal);
    try {
      const following: Following = { signal: stop.signal, peerContext, onChange: () => changes.report() };
      for (const name of names) void this.#follow(name, following);
      void this.#review(names, following);
      while (await changes.next()) yield this.#update(names, peerContext);
    } finally {
      stop.abort();
    }
  }

  #update(names: readonly NamedPeer[], peerContext: PeerContext): DiscoveryUpdate {
    const { source } = peerContext;
    const peers = new Set<string>();
    for (const [entry, { kind }] of this.#entries) if (kind !== "name") peers.add(entry);
    // If one entry is exactly this member's address, take no other entry for an alias of it, because two members may
    // use different addresses of one machine.
    const isSelfKnown = peers.has(source) || names.some((name) => name.isExactly(source));
    for (const name of names) {
      const found = !isSelfKnown && name.isOwn(peerContext) ? source : name.found;
      if (found !== undefined) peers.add(found);
    }
    // Count entries rather than addresses, so that two names that briefly share an address do not shrink the cluster.
    const counted = this.#entries.size + (peers.has(source) ? 0 : 1);
    const unresolved = names.filter(({ found }) => found === undefined).map(({ entry }) => entry);
    return {
      peers: [...peers],
      clusterSize: this.#clusterSize ?? counted,
      ...(unresolved.length > 0 ? { unresolved } : {}),
    };
  }

  /** Resolves a name repeatedly until the signal aborts. Never rejects. */
  async #follow(name: NamedPeer, { signal, peerContext, onChange }: Following): Promise<void> {
    while (!signal.aborted) {
      const before = name.found;
      await this.#look(name, signal, peerContext);
      if (signal.aborted) return;
      if (name.found !== before) onChange();
      await sleep(lookUpPause(name.failures, this.#retry, this.#refresh), signal);
    }
  }

  async #look(name: NamedPeer, signal: AbortSignal, peerContext: PeerContext): Promise<void> {
    const { entry, address } = name;
    try {
      const answers = await this.#resolve(address.host, signal);
      if (!signal.aborted) name.answered(answers, performance.now(), peerContext);
    } catch (error) {
      if (signal.aborted) return;
      name.failures++;
      if (name.failures > 1) return;
      const rest = name.found === undefined ? "is not known yet" : `is kept at ${name.found}`;
      peerContext.logger.warn(`Cannot resolve peer "${entry}": it ${rest}, and will be looked up again`, error);
    }
  }

  /** Switches a name to another of its addresses if the selected one does not respond. */
  async #review(names: readonly NamedPeer[], { signal, peerContext, onChange }: Following): Promise<void> {
    while (!signal.aborted) {
      await sleep(peerContext.responseTime / CHECKS_PER_ADDRESS, signal);
      if (signal.aborted) return;
      for (const name of names.filter(({ hasChoice }) => hasChoice)) {
        const before = name.found;
        name.review(performance.now(), peerContext);
        if (name.found !== before) onChange();
      }
    }
  }
}

/** The context shared by the lookup loops. */
interface Following {
  readonly signal: AbortSignal;
  readonly peerContext: PeerContext;
  readonly onChange: () => void;
}

function peerContextOf(
  { source, logger, isAlive, responseTime = FIRST_SIGN }: DiscoveryContext,
  local: ReadonlySet<string>,
): PeerContext {
  // Without liveness information, keep the first address.
  return { source, logger, local, isAlive: isAlive ?? ((): boolean => true), responseTime };
}

/** Notifies the iteration of changes since its last update. */
class Changes {
  readonly #signal: AbortSignal;
  #pending = false;
  #wake: (() => void) | undefined;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
    onAbort(signal, () => this.#wake?.());
  }

  report(): void {
    this.#pending = true;
    this.#wake?.();
  }

  /** Resolves to true on a change, and to false when the signal aborts. */
  async next(): Promise<boolean> {
    if (!this.#pending && !this.#signal.aborted) await new Promise<void>((resolve) => this.#wake = resolve);
    this.#pending = false;
    return !this.#signal.aborted;
  }
}
