/**
 * The time of a firing, as log lines and errors give it.
 *
 * @module
 */

/** The runs of a burst all have the same time, and formatting it is slow. */
let last = { time: NaN, text: "" };

/** Returns a time in ms since the Unix epoch in the form of ISO 8601. */
export function timeText(time: number): string {
  if (time !== last.time) last = { time, text: new Date(time).toISOString() };
  return last.text;
}
