/**
 * The interface for peer discovery.
 *
 * @module
 */

import type { Logger } from "../base/logger.ts";

/** A snapshot of the cluster's members. */
export interface DiscoveryUpdate {
  /**
   * The complete list of members as `ip:port` (`[ip]:port` for IPv6). It may include this member. A member that is
   * removed from the list gives up any lead and stays out of elections, and its vote does not count towards a quorum of
   * this list. Until that member stops, a leader needs both that quorum and a majority of all voters, including the
   * removed member.
   */
  readonly peers: readonly string[];
  /**
   * The members that vote, including this member if it is a voter. If omitted, all members vote. Select voters by a
   * stable property, never by liveness: members that disagree on the voters could form two majorities.
   */
  readonly voters?: readonly string[];
  /**
   * The number of voters including this member, if the source knows it (such as the desired replica count or the length
   * of a fixed list). Never count the reachable members, because each side of a partition would then elect its own
   * leader. Omit it to keep the `clusterSize` option.
   */
  readonly clusterSize?: number;
  /** Members whose host names do not currently resolve. `quorum()` displays them. */
  readonly unresolved?: readonly string[];
  /** The `peers` that the platform is about to kill. With a witness, other members take over their votes. */
  readonly terminating?: readonly string[];
  /**
   * The `peers` that probably run no member, such as the pods of a Kubernetes Job that has the application's labels. If
   * one does run a member, it joins like any other. With a witness, a new cluster's first election does not wait for
   * those that stay silent, so never list a member that may be leading. With fixed voters they still count as voters,
   * and a warning names them.
   */
  readonly jobPods?: readonly string[];
  /**
   * Set this if `peers` lists all members, whatever their health, and this member is not among them. With a witness, a
   * member that has never been listed then does not run in an election that a listed member can win.
   */
  readonly unlisted?: boolean;
  /** The zone of each of the `peers`, by `ip:port`. With `adaptiveOutage`, the voters are spread over the zones. */
  readonly zones?: Readonly<Record<string, string>>;
  /**
   * The platform's names for the `peers`, such as pod names, by `ip:port`. The log uses them to say which members a new
   * cluster's first election is waiting for.
   */
  readonly names?: Readonly<Record<string, string>>;
}

/** The context passed to a {@linkcode Discovery}. */
export interface DiscoveryContext {
  /** Aborts when updates are no longer needed. The iteration must then end and clear its timers. */
  readonly signal: AbortSignal;
  /** This member's advertised `ip:port`. */
  readonly source: string;
  /** The logger for reporting problems. */
  readonly logger: Logger;
  /**
   * Checks an address for liveness. Useful if a member has several addresses and only one may be reachable.
   *
   * @param address An `ip:port`.
   * @returns Whether this member sees a live peer at that address.
   */
  readonly isAlive?: (address: string) => boolean;
  /**
   * Reports whether the last update may be out of date. While it is stale, no peer is treated as belonging to another
   * cluster.
   *
   * @param isStale `true` when the source becomes unreadable, `false` when it recovers.
   */
  readonly onStale?: (isStale: boolean) => void;
  /** How long a newly listed member may take to respond, in ms. */
  readonly responseTime?: number;
  /** The number of voters according to the member's options. */
  readonly clusterSize?: number;
}

/**
 * A source of peers, passed as the `peers` option. Each update replaces the previous one. Implementations should retry
 * transient failures themselves. If the iteration throws, the error is logged and the iteration is restarted. The last
 * update stays in effect when it throws or ends.
 *
 * @example A file with one `ip:port` per line, reread every 10 s
 * ```ts
 * import { readFile } from "node:fs/promises";
 * import { setTimeout as sleep } from "node:timers/promises";
 * import type { Discovery, DiscoveryContext, DiscoveryUpdate } from "@polis/democracy";
 *
 * class FilePeers implements Discovery {
 *   constructor(readonly path: string) {}
 *
 *   async *watch({ signal, logger }: DiscoveryContext): AsyncGenerator<DiscoveryUpdate> {
 *     while (!signal.aborted) {
 *       try {
 *         const lines = (await readFile(this.path, "utf8")).split("\n");
 *         yield { peers: lines.filter((line) => line !== "") };
 *       } catch (error) {
 *         logger.warn(`Cannot read the peers from ${this.path}`, error);
 *       }
 *       await sleep(10_000, undefined, { signal }).catch(() => {});
 *     }
 *   }
 * }
 *
 * const peers: Discovery = new FilePeers("/etc/democracy/peers");
 * ```
 */
export interface Discovery {
  /**
   * Watches the peers until `context.signal` aborts.
   *
   * @param context The abort signal, this member's address and a logger.
   * @returns Updates: the first as soon as possible, then one for each change.
   */
  watch(context: DiscoveryContext): AsyncIterable<DiscoveryUpdate>;
}
