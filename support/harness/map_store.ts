/**
 * A store in a `Map`.
 *
 * @module
 */

/** A witness whose texts a test can read and change. */
export interface MapStore {
  readonly texts: Map<string, string>;
  readonly read: (key: string) => Promise<string | undefined>;
  readonly swap: (key: string, expected: string | undefined, next: string) => Promise<boolean>;
}

/**
 * Returns a store that starts with a copy of `initial`. Unlike `MemoryWitness`, it acts within the call and ignores the
 * signal, and its methods survive a spread.
 */
export function mapStore(initial: Readonly<Record<string, string>> = {}): MapStore {
  const texts = new Map(Object.entries(initial));
  return {
    texts,
    read: (key) => Promise.resolve(texts.get(key)),
    swap(key, expected, next) {
      const isUnchanged = texts.get(key) === expected;
      if (isUnchanged) texts.set(key, next);
      return Promise.resolve(isUnchanged);
    },
  };
}
