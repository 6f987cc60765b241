/**
 * Assembles the list of members from DNS replies that may each hold only a part of it. Route 53 and Cloud Map answer with
 * at most 8 records, chosen at random.
 *
 * @module
 */

/**
 * How often an address would have been drawn by the time it is dropped. Chance omits it that long less than once in e^20,
 * or 485 million, times.
 */
const EXPECTED_DRAWS = 20;
/** How often a cache may repeat one partial reply. At the default `refresh`, this outlasts a TTL of 300 s. */
const CACHED_REPEATS = 100;
/** The most records that those services give. */
const CAPPED_REPLY = 8;

/** The addresses of one name. */
export class PartialAnswers {
  readonly #isAlive: (address: string) => boolean;
  readonly #clusterSize: number;
  /** For each address, the replies without it since the last one with it. */
  readonly #misses = new Map<string, number>();
  #last: ReadonlySet<string> = new Set();
  /** How many more repeats of the last reply are put down to a cache. */
  #excused = 0;

  constructor(isAlive: (address: string) => boolean, clusterSize = Infinity) {
    this.#clusterSize = clusterSize;
    this.#isAlive = isAlive;
  }

  /** Takes a reply with at least one address, and returns the sorted list. A silent address goes as soon as it is missing. */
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
   * Whether a reply of this size means that members were replaced. The former ones must then go at once: they would be
   * a quorum of the longer list, while the new ones are a quorum of the reply.
   */
  #isWhole(size: number): boolean {
    if (size === CAPPED_REPLY && this.#clusterSize !== CAPPED_REPLY) return false;
    return size >= this.#clusterSize || (size < CAPPED_REPLY && this.#misses.size > this.#clusterSize);
  }

  /** A reply that gains an address while it lacks a live one looks like a new draw. Its repeats are not new draws. */
  #counts(reply: ReadonlySet<string>): boolean {
    const gains = [...reply].some((address) => !this.#last.has(address));
    const isRepeat = !gains && reply.size === this.#last.size;
    this.#last = reply;
    if (isRepeat) return this.#excused-- <= 0;
    this.#excused = gains && this.#misses.size > reply.size ? CACHED_REPEATS : 0;
    return true;
  }
}
