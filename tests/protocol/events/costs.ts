/** Adds up what an event costs the application, from the effects of the members. */

export class Costs {
  /** The ms without a leader and without a ready member, and how often a healthy member's leases expired. */
  #sums = { leaderless: 0, unready: 0, lost: 0 };
  #countedUntil = 0;
  readonly #running = new Set();
  readonly #leading = new Set();
  readonly #serving = new Set();
  readonly #readyBoots = new Set();
  readonly #lostAt = new Map();
  /** The members that the event itself has paused or cut off. Their leases are expected to expire. */
  readonly impaired = new Set();

  /** The hooks for a `World`. */
  readonly spectator = {
    told: (pod, effect, now) => {
      if (effect.kind === "readiness") include(this.#readyBoots, pod.boot, effect.ready);
      if (effect.kind === "resigned" && effect.reason === "lease-expired") this.#noteLoss(pod, now);
    },
    noticed: (pod, now) => {
      this.#count(now);
      const runs = pod.phase === "running";
      include(this.#running, pod, runs);
      include(this.#leading, pod, runs && pod.view.leading);
      include(this.#serving, pod, runs && this.#readyBoots.has(pod.boot));
    },
  };

  get leader() {
    return this.#leading.values().next().value;
  }

  /** Whether a member leads, and one is ready. */
  get isWell() {
    return this.#leading.size > 0 && this.#serving.size > 0;
  }

  isReady(pod) {
    return this.#serving.has(pod);
  }

  /** Returns the costs since the last call. */
  take(now) {
    this.#count(now);
    const sums = this.#sums;
    this.#sums = { leaderless: 0, unready: 0, lost: 0 };
    return sums;
  }

  /** The time in which no member runs at all is up to the platform, so it does not count. */
  #count(now) {
    const passed = this.#running.size === 0 ? 0 : now - this.#countedUntil;
    this.#countedUntil = now;
    if (this.#leading.size === 0) this.#sums.leaderless += passed;
    if (this.#serving.size === 0) this.#sums.unready += passed;
  }

  /** Leases that end together count once, so that the number of shards does not matter. */
  #noteLoss(pod, now) {
    if (!this.impaired.has(pod) && this.#lostAt.get(pod) !== now) this.#sums.lost++;
    this.#lostAt.set(pod, now);
  }
}

function include(set, item, isIn) {
  if (isIn) set.add(item);
  else set.delete(item);
}
