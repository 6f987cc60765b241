/**
 * A cache of bounded size.
 *
 * @module
 */

/** Keeps the values that were used last. */
export class Recent<Value> {
  readonly #values = new Map<string, Value>();
  readonly #room: number;

  constructor(room: number) {
    this.#room = room;
  }

  /** Returns the value of `key`, and makes it if there is none. Keeps nothing if `make` throws. */
  get(key: string, make: () => Value): Value {
    const value = this.#values.get(key) ?? make();
    this.set(key, value);
    return value;
  }

  /** Returns the value of `key`, if there is one. That does not count as a use. */
  peek(key: string): Value | undefined {
    return this.#values.get(key);
  }

  /** Keeps `value` as the one used last, and drops the one used longest ago if there is no room. */
  set(key: string, value: Value): void {
    this.#values.delete(key);
    this.#values.set(key, value);
    if (this.#values.size > this.#room) this.#values.delete(this.#values.keys().next().value!);
  }

  delete(key: string): void {
    this.#values.delete(key);
  }

  values(): Iterable<Value> {
    return this.#values.values();
  }
}
