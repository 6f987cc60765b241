/**
 * Keeps a list in a message short.
 *
 * @module
 */

/** Names the first `most` items and counts the rest, as in `a, b and 3 more`. Give `count` if `items` is cut already. */
export function shortList<Item>(
  items: readonly Item[],
  most: number,
  nameOf: (item: Item) => string,
  count: number = items.length,
): string {
  const named = items.slice(0, most).map((item) => nameOf(item)).join(", ");
  return count > most ? `${named} and ${count - most} more` : named;
}
