/**
 * A hash that all members compute alike.
 *
 * @module
 */

/** 32-bit FNV-1a (draft-eastlake-fnv), over UTF-16 code units. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let place = 0; place < text.length; place++) hash = Math.imul(hash ^ text.charCodeAt(place), 0x01000193);
  return hash >>> 0;
}
