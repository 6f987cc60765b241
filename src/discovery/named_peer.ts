/**
 * Selects an address for a peer that is configured by host name.
 *
 * @module
 */

import { type Address, canonicalHost, formatAddress } from "../base/address.ts";
import type { Logger } from "../base/logger.ts";
import { isOwnAddress } from "./own_addresses.ts";
import { MISCONFIGURED, RECOVERED } from "./discovery_logger.ts";

const NOWHERE: ReadonlySet<string> = new Set();

/** The context in which a {@linkcode NamedPeer} selects its address. */
export interface PeerContext {
  /** This member's `ip:port`. */
  readonly source: string;
  /** The IP addresses of this machine. */
  readonly local: ReadonlySet<string>;
  readonly isAlive: (address: string) => boolean;
  /** How long an address has to respond before the next is tried, in ms. */
  readonly responseTime: number;
  readonly logger: Logger;
}

/** A host name in the peer list. It keeps its address if a later lookup fails. */
export class NamedPeer {
  /** The entry as the user wrote it, in canonical form. */
  readonly entry: string;
  readonly address: Address;
  /** Number of consecutive failed lookups. */
  failures = 0;
  /** The canonical `ip:port` selected from `#answers`. */
  #found: string | undefined;
  /** When the address was selected, in monotonic ms. */
  #since = 0;
  #answers: readonly string[] = [];
  #warnedOfMany = false;
  #toldOfSelf = false;

  constructor(entry: string, address: Address) {
    this.entry = entry;
    this.address = address;
  }

  /** The selected address, or undefined if there is none yet. */
  get found(): string | undefined {
    return this.#found;
  }

  /** Whether the name resolves to several addresses. */
  get hasChoice(): boolean {
    return this.#answers.length > 1;
  }

  /** Whether the name resolves to this member's advertised address. */
  isExactly(source: string): boolean {
    return this.#answers.includes(source);
  }

  /**
   * Whether the name refers to this member through other local addresses: it resolves to a loopback address, or only to
   * addresses of this machine. One local address is not enough, because many machines have the same bridge address next
   * to their real one.
   */
  isOwn({ source, local, logger }: PeerContext): boolean {
    const { port } = this.address;
    const hosts = this.#answers.map(hostOf);
    const isSelf = hosts.some((host) => isOwnAddress(host, port, source, NOWHERE)) ||
      (hosts.length > 0 && hosts.every((host) => isOwnAddress(host, port, source, local)));
    if (isSelf && !this.#toldOfSelf) {
      this.#toldOfSelf = true;
      logger.info(
        `Peer "${this.entry}" is this member, ${source}: its name resolves to ${hosts.join(", ")} on this machine`,
      );
    }
    return isSelf;
  }

  /** Records a lookup result at `now` (monotonic ms). Throws if it contains no usable IP address. */
  answered(answers: readonly string[], now: number, peerContext: PeerContext): void {
    const { source, logger } = peerContext;
    const found = addressesOf(answers, this.address.port, source);
    if (found.length === 0) throw new Error(`No IP address among ${answers.length} answers`);
    const isReachable = (address: string): boolean => address.startsWith("[") === source.startsWith("[");
    // Keep the old addresses if the new answer has none in this member's IP family. A and AAAA records are separate
    // queries, and one of them may have failed.
    if (this.#answers.some(isReachable) && !found.some(isReachable)) {
      throw new Error("It has no address of this member's IP family any more");
    }
    this.#answers = found;
    if (this.failures > 0) logger.info(`Peer "${this.entry}" resolves again`, RECOVERED);
    this.failures = 0;
    this.review(now, peerContext);
    if (!this.hasChoice || this.#warnedOfMany) return;
    this.#warnedOfMany = true;
    logger.warn(
      `Peer "${this.entry}" has ${found.length} IP addresses, but is one member: using ${this.#found}`,
      MISCONFIGURED,
    );
  }

  /**
   * Selects an address. Prefers this member's own, then a live one. Otherwise keeps the current address for
   * `responseTime` ms and then tries the next.
   */
  review(now: number, { source, isAlive, responseTime, logger }: PeerContext): void {
    const answers = this.#answers;
    const current = answers.find((answer) => answer === this.#found);
    const best = answers.find((answer) => answer === source) ??
      (current !== undefined && isAlive(current) ? current : answers.find(isAlive)) ??
      (current === undefined ? answers[0] : now - this.#since < responseTime ? current : this.#after(current));
    if (best === this.#found) return;
    logger.debug(`Peer "${this.entry}" is at ${best}`);
    this.#found = best;
    this.#since = now;
  }

  #after(current: string): string | undefined {
    const next = (this.#answers.indexOf(current) + 1) % this.#answers.length;
    return this.#answers[next];
  }
}

/** Returns the distinct addresses, limited to this member's IP family if any match. */
function addressesOf(answers: readonly string[], port: number, source: string): readonly string[] {
  const hosts = answers.map(canonicalHost).filter((host) => host !== undefined);
  const family = source.startsWith("[") ? "ipv6" : "ipv4";
  const same = hosts.filter(({ kind }) => kind === family);
  return [...new Set((same.length > 0 ? same : hosts).map((host) => formatAddress({ ...host, port })))];
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":")).replace(/^\[|\]$/gu, "");
}
