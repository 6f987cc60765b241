/**
 * Manages the lifetime of a discovery.
 *
 * @module
 */

import { ON_CHANGING } from "../base/change_advice.ts";
import type { Settings } from "../ipc/settings.ts";
import type { Discovery } from "./discovery.ts";
import { MISCONFIGURED } from "./discovery_logger.ts";
import { followDiscovery, type FollowOptions, type Voters } from "./follow.ts";
import { StaticPeers } from "./static_peers.ts";
import { WithVoters } from "./with_voters.ts";

/**
 * How long a newly listed member has to respond before its next address is tried, in multiples of the option `timeout`.
 */
const RESPONSE_TIMEOUTS = 2;

const TWO_VOTERS = "A list of two voters cannot fail over: a leader needs both votes, so nobody leads while either " +
  `is down. Add a third voter, which may have "eligible" set to false, or use a "witness". ${ON_CHANGING.witness}`;

/** Callbacks and settings for following a discovery. */
type Followers = Pick<FollowOptions, "logger" | "isAlive" | "onStale" | "onVoters"> & {
  readonly settings: Pick<Settings, "clusterSize" | "timeout" | "witness" | "quorum">;
};

/** Follows a discovery from the moment this member's address is known until it is stopped. */
export class Following {
  readonly #discovery: Discovery;
  readonly #followers: Followers;
  readonly #stop = new AbortController();
  /** The listed members other than this one, or `null` while the discovery lists nobody at all. */
  #peers: readonly string[] | null = null;
  #isUnlisted = false;
  /** The voters of the last update that seem to run no member (`jobPods`). Each has been named in a warning. */
  #jobPods: ReadonlySet<string> = new Set();
  #hasWarnedOfTwo = false;

  constructor(discovery: Discovery, followers: Followers) {
    this.#discovery = discovery;
    this.#followers = followers;
  }

  /** Starts following, unless already stopped. `source` is this member's advertised address. */
  begin(source: string): void {
    const { signal } = this.#stop;
    if (signal.aborted) return;
    const { settings: { clusterSize, timeout }, ...followers } = this.#followers;
    const responseTime = RESPONSE_TIMEOUTS * timeout;
    const onVoters = (found: Voters): void => {
      this.#peers = found.addresses.length === 0 ? null : found.addresses.filter((address) => address !== source);
      this.#isUnlisted = found.unlisted === true;
      this.#warnOfJobPods(found, source);
      this.#warnOfTwoVoters(found);
      followers.onVoters(found);
    };
    void followDiscovery(this.#discovery, { ...followers, onVoters, clusterSize, responseTime, source, signal });
  }

  /**
   * Returns the listed peers that this member does not see alive, or `null` while the discovery lists nobody at all.
   */
  silentPeers(): readonly string[] | null {
    return this.#peers && this.#peers.filter((peer) => !this.#followers.isAlive?.(peer));
  }

  /** Whether the discovery reports that this member is not listed, and at least one listed member is alive. */
  isBesideListed(): boolean {
    return this.#isUnlisted && this.#peers?.some((peer) => this.#followers.isAlive?.(peer)) === true;
  }

  /** Stops permanently. */
  stop(): void {
    this.#stop.abort();
  }

  /**
   * Warns once if the options list exactly two voters. The count is certain only when all host names have resolved,
   * because one of them may be this member. Any other discovery may only be passing through that size.
   */
  #warnOfTwoVoters({ clusterSize, unresolved = [] }: Voters): void {
    const { logger, settings: { witness, quorum } } = this.#followers;
    if (clusterSize !== 2 || witness !== undefined || quorum === "none" || this.#hasWarnedOfTwo) return;
    const isList = this.#discovery instanceof StaticPeers || this.#discovery instanceof WithVoters;
    if (!isList || unresolved.length > 0) return;
    this.#hasWarnedOfTwo = true;
    logger.warn(TWO_VOTERS, MISCONFIGURED);
  }

  /**
   * Warns of pods that count as voters but seem to run no member. Without a witness they cannot simply be left out: if
   * the guess were wrong, members would disagree on the voters, and two could lead.
   */
  #warnOfJobPods({ jobPods = [], voters, names }: Voters, source: string): void {
    const { logger, settings: { witness, quorum } } = this.#followers;
    if (witness !== undefined || quorum === "none") return;
    const voting = jobPods.filter((pod) => pod !== source && (voters?.includes(pod) ?? true));
    for (const pod of voting.filter((each) => !this.#jobPods.has(each))) {
      logger.warn(
        `The pod ${
          names?.[pod] ?? "without a name"
        } at ${pod} lacks the election's port, but counts as a voter. If it ` +
          "runs no member, the cluster survives fewer failures. Give it labels that the Service does not select",
        MISCONFIGURED,
      );
    }
    this.#jobPods = new Set(voting);
  }
}
