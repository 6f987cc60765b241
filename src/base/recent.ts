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
    this.#values.delete(key);
    this.#values.set(key, value);
    if (this.#values.size > this.#room) this.#values.delete(this.#values.keys().next().value!);
    return value;
  }
}
