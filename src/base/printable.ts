/**
 * Makes untrusted text safe for terminals and logs.
 *
 * @module
 */

/**
 * Matches these categories:
 * - Control characters (Cc), which move the cursor or end a log line.
 * - Format characters (Cf), which are invisible or reorder text.
 * - Line and paragraph separators (Zl, Zp).
 * - Lone surrogates (Cs), which have no UTF-8 encoding.
 *
 * https://www.unicode.org/reports/tr44/#General_Category_Values
 */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/u;
const ALL_UNPRINTABLE = new RegExp(UNPRINTABLE, "gu");

/**
 * Whether a name is free of control characters, format characters, line separators and lone surrogates. Ids and the
 * names of clusters, events and channels must be printable, including those received from the network.
 *
 * @param text The name to check. It may be untrusted.
 * @returns `true` if the text is printable or empty.
 *
 * @example
 * ```ts
 * import { isPrintable } from "./printable.ts";
 *
 * console.log(isPrintable("größte Müllabfuhr 🗑"), isPrintable("m1\x1b[2J"), isPrintable("m1\u202e")); // true false false
 * ```
 */
export function isPrintable(text: string): boolean {
  return !UNPRINTABLE.test(text);
}

/**
 * Replaces the characters that {@linkcode isPrintable} rejects with JSON escapes such as `\u001b`. Inside a JSON
 * string, the result has the same meaning.
 *
 * @param text The text to escape.
 * @returns A single line.
 *
 * @example
 * ```ts
 * import { escapeUnprintable } from "./printable.ts";
 *
 * console.log(escapeUnprintable("m1\x1b[2J")); // m1\u001b[2J
 * ```
 */
export function escapeUnprintable(text: string): string {
  return isPrintable(text) ? text : text.replace(ALL_UNPRINTABLE, unicodeEscapes);
}

/** Writes each UTF-16 code unit of the text as a JSON escape, such as `\u00e9`. */
export function unicodeEscapes(text: string): string {
  return text.split("").map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`).join("");
}
