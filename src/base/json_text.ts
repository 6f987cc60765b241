/**
 * Reads text that may not be JSON.
 *
 * @module
 */

/** Parses JSON, or returns undefined if the text is not JSON. A primitive or `null` becomes an object. */
export function objectIn(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    // `trim` also removes a leading byte order mark, which `JSON.parse` would refuse.
    return Object(JSON.parse(text.trim()));
  } catch {
    return undefined;
  }
}
