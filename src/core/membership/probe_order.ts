/**
 * Randomized round-robin. Every item gets one turn per round, and each round is reshuffled. SWIM uses this to bound the
 * time until a member is probed.
 *
 * @module
 */

import type { SmallSet } from "../util/small_set.ts";
import { nextRandom, type Random } from "../util/random.ts";

/** Items in the order of their turns. */
export class ProbeOrder<Item> {
  readonly #order: Item[] = [];
  readonly #indices = new Map<Item, number>();
  /** Index of the next item. Earlier items have had their turn in this round. */
  #next = 0;

  get size(): number {
    return this.#order.length;
  }

  /** Adds an item at a random position in the rest of this round. */
  add(item: Item, random: Random): void {
    if (this.#indices.has(item)) return;
    this.#put(item, this.#order.length);
    this.#swap(this.#order.length - 1, this.#next + this.#below(random, this.#order.length - this.#next));
  }

  /** Removes an item. */
  delete(item: Item): void {
    const index = this.#indices.get(item);
    if (index === undefined) return;
    let hole = index;
    if (hole < this.#next) {
      // Keep the items that have had their turn at the front.
      this.#next -= 1;
      this.#swap(hole, this.#next);
      hole = this.#next;
    }
    this.#swap(hole, this.#order.length - 1);
    this.#order.pop();
    this.#indices.delete(item);
  }

  /** Adds up to `count` of the next accepted items to `taken`, which must not contain any item of this order yet. */
  take(count: number, random: Random, taken: SmallSet<Item>, accept: (item: Item) => boolean = everybody): void {
    if (count >= this.#order.length) {
      for (let index = 0; index < this.#order.length; index++) {
        const item = this.#order[index]!;
        if (accept(item)) taken.add(item);
      }
      return;
    }
    const before = taken.size;
    let isNewRound = false;
    for (let left = this.#order.length - this.#next; taken.size < before + count; left--) {
      if (left === 0) {
        if (isNewRound) return;
        isNewRound = true;
        this.#shuffle(random);
        left = this.#order.length - (taken.size - before);
      }
      const item = this.#draw(random, taken);
      if (accept(item)) taken.add(item);
    }
  }

  /** Returns the next item. An item `taken` at the end of the previous round is deferred to later in this one. */
  #draw(random: Random, taken: SmallSet<Item>): Item {
    while (taken.has(this.#order[this.#next]!)) {
      this.#swap(this.#next, this.#next + 1 + this.#below(random, this.#order.length - this.#next - 1));
    }
    return this.#order[this.#next++]!;
  }

  #shuffle(random: Random): void {
    this.#next = 0;
    for (let index = this.#order.length - 1; index > 0; index--) this.#swap(index, this.#below(random, index + 1));
  }

  #below(random: Random, bound: number): number {
    return Math.floor(nextRandom(random) * bound);
  }

  #swap(one: number, other: number): void {
    const first = this.#order[one]!;
    const second = this.#order[other]!;
    this.#put(second, one);
    this.#put(first, other);
  }

  #put(item: Item, index: number): void {
    this.#order[index] = item;
    this.#indices.set(item, index);
  }
}

function everybody(): boolean {
  return true;
}
