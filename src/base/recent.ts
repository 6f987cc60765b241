/**
 * A cache of bounded size.
 *
 * @module
 */

/** Keeps the values that were used last. */
export class Recent<Value, Key = string> {
  readonly #values = new Map<Key, Value>();
  readonly #room: number;

  constructor(room: number) {
    this.#room = room;
  }

  get size(): number {
    return this.#values.size;
  }

  /** Returns the value of `key`, and makes it if there is none. Keeps nothing if `make` throws. */
  get(key: Key, make: () => Value): Value {
    const value = this.#values.get(key) ?? make();
    this.set(key, value);
    return value;
  }

  /** Returns the value of `key`, if there is one. That does not count as a use. */
  peek(key: Key): Value | undefined {
    return this.#values.get(key);
  }

  /** Keeps `value` as the one used last, and drops the one used longest ago if there is no room. */
  set(key: Key, value: Value): void {
    this.#values.delete(key);
    this.#values.set(key, value);
    if (this.#values.size > this.#room) this.#values.delete(this.#values.keys().next().value!);
  }

  delete(key: Key): void {
    this.#values.delete(key);
  }

  values(): Iterable<Value> {
    return this.#values.values();
  }

  entries(): Iterable<[Key, Value]> {
    return this.#values.entries();
  }
}
