/**
 * The time of a firing, as log lines and errors give it.
 *
 * @module
 */

/** Caches the last result, because formatting is slow and the jobs that fire together all have the same time. */
let last = { time: NaN, text: "" };

/** Returns a time in ms since the Unix epoch in the form of ISO 8601. */
export function timeText(time: number): string {
  if (time !== last.time) last = { time, text: new Date(time).toISOString() };
  return last.text;
}
