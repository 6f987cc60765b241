/**
 * Parses durations from flags and environment variables.
 *
 * @module
 */

import { cleaned } from "./typed_text.ts";

/** The spellings of each unit, and its length in ms. */
const UNITS: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|millis(econds?)?)$/u, 1],
  [/^(s|secs?|seconds?)$/u, 1000],
  [/^(m|mins?|minutes?)$/u, 60_000],
  [/^(h|hours?)$/u, 3_600_000],
];

/** Describes the accepted format in error messages. */
export const DURATION = "a duration like 500ms, 10s or 1m30s, or a number of ms";

/**
 * Parses a duration (`500`, `500ms`, `1m30s`, `1.5h`, `5 s` or `10 seconds`) into ms. Returns undefined if the text is
 * invalid.
 *
 * @example
 * ```ts
 * import { millisecondsIn } from "./duration_text.ts";
 *
 * console.log(millisecondsIn("1m30s"), millisecondsIn("soon")); // 90000 undefined
 * ```
 */
export function millisecondsIn(typed: string): number | undefined {
  const text = cleaned(typed).toLowerCase();
  if (/^\d+(\.\d+)?$/u.test(text)) return Number(text);
  let total = 0;
  let length = 0;
  for (const [part, digits, unit = ""] of text.matchAll(/(\d+(?:\.\d+)?|\.\d+)\s*([a-z]+)\s*/guy)) {
    total += Number(digits) * (UNITS.find(([spelling]) => spelling.test(unit))?.[1] ?? NaN);
    length += part.length;
  }
  return length > 0 && length === text.length && Number.isFinite(total) ? total : undefined;
}
