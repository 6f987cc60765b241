/**
 * A bounded cache for values derived from a few recurring strings, such as the addresses and ids of members.
 *
 * @module
 */

/**
 * Caches `value` under `key` and returns it. Clears the cache first if it holds `most` keys, which bounds its size
 * under churn.
 */
export function remember<Key, Value>(cache: Map<Key, Value>, most: number, key: Key, value: Value): Value {
  if (cache.size >= most) cache.clear();
  cache.set(key, value);
  return value;
}
