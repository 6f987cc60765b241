/**
 * A set for a few items that change with every heartbeat or are iterated for every datagram.
 *
 * @module
 */

/** An insertion-ordered set with linear search. Unlike a `Set`, it creates no garbage. */
export class SmallSet<Item> {
  readonly #items: Item[] = [];

  /** The items in insertion order. Per-datagram code should loop by index, because an iterator may allocate. */
  get items(): readonly Item[] {
    return this.#items;
  }

  get size(): number {
    return this.#items.length;
  }

  has(item: Item): boolean {
    return this.#items.includes(item);
  }

  /** Appends an item unless it is already present. */
  add(item: Item): void {
    if (!this.has(item)) this.#items.push(item);
  }

  /** Removes an item if present. */
  delete(item: Item): void {
    const index = this.#items.indexOf(item);
    if (index < 0) return;
    this.#items.copyWithin(index, index + 1);
    this.#items.pop();
  }

  clear(): void {
    empty(this.#items);
  }
}

/** Empties an array for reuse. Setting its length to 0 would free storage that the next item must allocate again. */
export function empty(items: unknown[]): void {
  while (items.length > 0) items.pop();
}

/** Removes the oldest entries beyond `limit`, except those that `isKept` accepts. */
export function evictOldest<Key>(
  entries: Set<Key> | Map<Key, unknown>,
  limit: number,
  isKept?: (key: Key) => boolean,
): void {
  for (const key of entries.keys()) {
    if (entries.size <= limit) return;
    if (isKept?.(key) !== true) entries.delete(key);
  }
}
