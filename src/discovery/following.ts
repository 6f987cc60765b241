/**
 * Manages the lifetime of a discovery.
 *
 * @module
 */

import type { Settings } from "../options/settings.ts";
import type { Discovery } from "./discovery.ts";
import { followDiscovery, type FollowOptions, type Voters } from "./follow.ts";

/** Timeouts that a newly listed member has to respond before its next address is tried. */
const RESPONSE_TIMEOUTS = 2;

/** Callbacks and settings for following a discovery. */
type Followers = Pick<FollowOptions, "logger" | "isAlive" | "onStale" | "onVoters"> & {
  readonly settings: Pick<Settings, "clusterSize" | "timeout">;
};

/** Follows a discovery from the moment this member's address is known until it is stopped. */
export class Following {
  readonly #discovery: Discovery;
  readonly #followers: Followers;
  readonly #stop = new AbortController();
  /** The other listed members, or `null` while not even this one is listed. */
  #peers: readonly string[] | null = null;
  #isUnlisted = false;

  constructor(discovery: Discovery, followers: Followers) {
    this.#discovery = discovery;
    this.#followers = followers;
  }

  /** Starts following, unless already stopped. `source` is this member's advertised address. */
  begin(source: string): void {
    const { signal } = this.#stop;
    if (signal.aborted) return;
    const { settings: { clusterSize, timeout }, ...followers } = this.#followers;
    const patience = RESPONSE_TIMEOUTS * timeout;
    const onVoters = (found: Voters): void => {
      this.#peers = found.addresses.length === 0 ? null : found.addresses.filter((address) => address !== source);
      this.#isUnlisted = found.unlisted === true;
      followers.onVoters(found);
    };
    void followDiscovery(this.#discovery, { ...followers, onVoters, clusterSize, patience, source, signal });
  }

  /** See `StoreUser`. */
  silentPeers(): readonly string[] | null {
    return this.#peers && this.#peers.filter((peer) => !this.#followers.isAlive?.(peer));
  }

  /** Whether the platform does not list this member, and a member that it lists is alive. */
  isBesideListed(): boolean {
    return this.#isUnlisted && this.#peers?.some((peer) => this.#followers.isAlive?.(peer)) === true;
  }

  /** Stops permanently. */
  stop(): void {
    this.#stop.abort();
  }
}
