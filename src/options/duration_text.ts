/**
 * Parses durations from flags and environment variables.
 *
 * @module
 */

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Describes the accepted format in error messages. */
export const DURATION = "a duration like 500ms, 10s or 1m30s, or a number of ms";

/**
 * Parses a Go-style duration (`500`, `500ms`, `10s`, `1m30s` or `1.5h`) into ms. Returns undefined if it is invalid.
 *
 * @example
 * ```ts
 * import { millisecondsIn } from "./duration_text.ts";
 *
 * console.log(millisecondsIn("1m30s"), millisecondsIn("soon")); // 90000 undefined
 * ```
 */
export function millisecondsIn(text: string): number | undefined {
  if (/^\d+(\.\d+)?$/u.test(text)) return Number(text);
  if (!/^(\d+(\.\d+)?(ms|s|m|h))+$/u.test(text)) return undefined;
  const parts = text.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h)/gu);
  return Array.from(parts, ([, digits, unit]) => Number(digits) * (UNITS[unit ?? ""] ?? 0)).reduce((a, b) => a + b);
}
