/**
 * The application's veto on a view. `resign()`, `close()` and a lost worker end a lead in all threads before the loop
 * can write anything.
 *
 * @module
 */

/** A flag in shared memory. */
export class Silence {
  /** The size of the flag. */
  static readonly BYTES = 4;
  readonly #word: Int32Array;

  /** Uses the last bytes of `buffer`. */
  constructor(buffer: SharedArrayBuffer) {
    this.#word = new Int32Array(buffer, buffer.byteLength - Silence.BYTES, 1);
  }

  /** Whether the view must deny any lead. */
  get isOn(): boolean {
    return Atomics.load(this.#word, 0) === 1;
  }

  set isOn(isOn: boolean) {
    Atomics.store(this.#word, 0, isOn ? 1 : 0);
  }
}
