/**
 * Bounds what the page and its server remember of members and elections.
 *
 * @module
 */

/** The most members that are remembered after they have gone, and the most elections without a candidate. */
export const MAX_ENDED = { members: 256, elections: 1000 } as const;

/**
 * Removes from a map the entries that ended longest ago. It never removes a current entry, whatever its age, because a
 * steady lead is reported only once. The member's own limits bound the current entries.
 */
export class Pruner {
  readonly #entries: Map<string, unknown>;
  readonly #limit: number;
  /** In the order of their ends. */
  readonly #ended = new Set<string>();

  constructor(entries: Map<string, unknown>, limit: number) {
    this.#entries = entries;
    this.#limit = limit;
  }

  /** Notes whether an entry has ended, and removes another if too many have. */
  note(key: string, hasEnded: boolean): void {
    this.#ended.delete(key);
    if (hasEnded) this.#ended.add(key);
    if (this.#ended.size <= this.#limit) return;
    const oldest = this.#ended.values().next().value!;
    this.#ended.delete(oldest);
    this.#entries.delete(oldest);
  }
}
