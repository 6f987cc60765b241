/**
 * Assembles the list of members from DNS replies that may each hold only a part of it. Route 53 and Cloud Map answer
 * with at most 8 records, chosen at random.
 *
 * @module
 */

/**
 * Decides when the address of a live member is dropped. That happens once it has been missing from so many replies
 * that, if it were still listed, random selection would on average have included it this many times. The chance of
 * wrongly dropping a listed address is below e^-20, or one in 485 million.
 */
const EXPECTED_DRAWS = 20;
/**
 * How many repeats of a partial reply are taken to come from a cache, and are not counted against the missing
 * addresses. At the default `refresh`, this outlasts a TTL of 300 s.
 */
const CACHED_REPEATS = 100;
/** The most records that Route 53 and Cloud Map put in one reply. */
const CAPPED_REPLY = 8;

/** Collects the addresses of one DNS name over successive replies. */
export class PartialAnswers {
  readonly #isAlive: (address: string) => boolean;
  readonly #clusterSize: number;
  /** For each known address, how many counted replies have lacked it since the last one that had it. */
  readonly #misses = new Map<string, number>();
  #last: ReadonlySet<string> = new Set();
  /** How many more repeats of the last reply are taken to come from a cache, and so are not counted. */
  #excused = 0;

  constructor(isAlive: (address: string) => boolean, clusterSize = Infinity) {
    this.#clusterSize = clusterSize;
    this.#isAlive = isAlive;
  }

  /**
   * Takes a reply with at least one address, and returns all known addresses, sorted. An address at which no member
   * answers is dropped as soon as one reply lacks it.
   */
  take(addresses: readonly string[]): string[] {
    const reply = new Set(addresses);
    for (const known of this.#misses.keys()) if (!reply.has(known) && !this.#isAlive(known)) this.#misses.delete(known);
    for (const address of reply) this.#misses.set(address, 0);
    const isWhole = this.#isWhole(reply.size);
    if (this.#counts(reply) || isWhole) {
      const limit = isWhole ? 0 : EXPECTED_DRAWS * this.#misses.size / reply.size;
      for (const [known, misses] of this.#misses) {
        if (reply.has(known)) continue;
        if (misses + 1 >= limit) this.#misses.delete(known);
        else this.#misses.set(known, misses + 1);
      }
    }
    return [...this.#misses.keys()].sort();
  }

  /**
   * Whether a reply of this size is the whole list, so that the addresses it lacks belong to members that were
   * replaced. Those must be dropped at once. Otherwise the old members could form a quorum of the combined list, while
   * the new ones form a quorum of the reply.
   */
  #isWhole(size: number): boolean {
    if (size === CAPPED_REPLY && this.#clusterSize !== CAPPED_REPLY) return false;
    return size >= this.#clusterSize || (size < CAPPED_REPLY && this.#misses.size > this.#clusterSize);
  }

  /**
   * Whether a reply counts against the addresses that it lacks. One that has a new address but lacks a live one looks
   * like a random selection. Its next `CACHED_REPEATS` repeats do not count, because they probably come from a cache.
   */
  #counts(reply: ReadonlySet<string>): boolean {
    const gains = reply.values().some((address) => !this.#last.has(address));
    const isRepeat = !gains && reply.size === this.#last.size;
    this.#last = reply;
    if (isRepeat) return this.#excused-- <= 0;
    this.#excused = gains && this.#misses.size > reply.size ? CACHED_REPEATS : 0;
    return true;
  }
}
