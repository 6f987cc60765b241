/**
 * A seqlock for integers in shared memory. One thread writes them together, and the other never sees a torn write
 * (H.-J. Boehm, "Can seqlocks get along with programming language memory models?", MSPC 2012).
 *
 * There are two slots. The writer fills the inactive one and then increments the version, so a preempted writer never
 * blocks readers. Every access uses `Atomics`, because weakly ordered processors may reorder plain accesses around the
 * version.
 *
 * @module
 */

/** The version's lowest bit selects the active slot. */
const VERSION_WORD = 0;
/** Word offset of the slots. The version occupies the first two words. */
const SLOTS = 2;
const HIGH = 2 ** 32;
/** Maximum read attempts. An attempt fails only if a write completes during it. */
export const ATTEMPTS = 64;

/** Integers that change together. */
export class Seqlock {
  readonly #words: Int32Array;
  readonly #count: number;

  /** Stores `count` integers in `buffer` at offset `byte`, which must be a multiple of 4. */
  constructor(buffer: SharedArrayBuffer, byte: number, count: number) {
    this.#words = new Int32Array(buffer, byte, Seqlock.bytes(count) / 4);
    this.#count = count;
  }

  /** Returns the bytes needed for `count` integers. */
  static bytes(count: number): number {
    return 4 * (SLOTS + 4 * count);
  }

  /** Changes with each write. */
  get version(): number {
    return Atomics.load(this.#words, VERSION_WORD);
  }

  /** Writes all values, rounded down. */
  write(...values: readonly number[]): void {
    const slot = this.#slotOf(this.version + 1);
    for (let index = 0; index < this.#count; index++) this.#put(slot + 2 * index, values[index] ?? 0);
    Atomics.add(this.#words, VERSION_WORD, 1);
  }

  /** Reads into `values` and returns their version, or undefined if every attempt raced with a write. */
  read(values: number[]): number | undefined {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const { version } = this;
      const slot = this.#slotOf(version);
      for (let index = 0; index < this.#count; index++) values[index] = this.#get(slot + 2 * index);
      if (this.version === version) return version;
    }
    return undefined;
  }

  #slotOf(version: number): number {
    return SLOTS + (version & 1) * 2 * this.#count;
  }

  #put(word: number, value: number): void {
    const whole = Math.floor(Math.max(-Number.MAX_SAFE_INTEGER, Math.min(Number.MAX_SAFE_INTEGER, value)));
    const high = Math.floor(whole / HIGH);
    Atomics.store(this.#words, word, high);
    Atomics.store(this.#words, word + 1, whole - high * HIGH);
  }

  #get(word: number): number {
    return Atomics.load(this.#words, word) * HIGH + (Atomics.load(this.#words, word + 1) >>> 0);
  }
}
