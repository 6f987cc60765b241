/**
 * Parses durations from flags and environment variables, and formats them for the command and the web page.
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

/** Formats a duration for display. */
export function formatDuration(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))} ms`;
  if (ms < 10_000) return `${(ms / 1000).toFixed(1)} s`;
  const seconds = Math.floor(ms / 1000);
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} d ${hours % 24} h`;
}
