/**
 * The part of Deno KV's interface that the witness uses.
 *
 * @module
 */

/** An open `Deno.Kv`, or that of the package `@deno/kv`. */
export interface DenoKvClient {
  /**
   * Reads an entry. Its versionstamp is `null` if there is none.
   *
   * @param key The entry's key.
   * @param options Asks for the latest value.
   * @returns The value and its versionstamp.
   */
  get(
    key: string[],
    options: { consistency: "strong" },
  ): Promise<{ readonly value: unknown; readonly versionstamp: string | null }>;
  /** Begins an atomic operation. */
  atomic(): DenoKvAtomic;
}

/** An atomic operation of Deno KV. */
export interface DenoKvAtomic {
  /**
   * Makes the operation depend on an entry's versionstamp.
   *
   * @param check The key, and its versionstamp or `null` for no entry.
   * @returns This operation.
   */
  check(check: { key: string[]; versionstamp: string | null }): DenoKvAtomic;
  /**
   * Adds a write.
   *
   * @param key The entry's key.
   * @param value Its new value.
   * @returns This operation.
   */
  set(key: string[], value: unknown): DenoKvAtomic;
  /** Applies the writes if the checks hold. */
  commit(): Promise<{ readonly ok: boolean }>;
}
