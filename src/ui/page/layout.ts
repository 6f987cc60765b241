/**
 * Layout helpers for the ring and the timeline.
 *
 * @module
 */

import { formatDuration } from "../../base/duration_text.ts";
import { endOf, type Step, type Track } from "./trace.ts";

/** A point in the drawing. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** A time range. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** A time during which more than one member believed that it led. */
export interface Overlap extends Span {
  readonly members: readonly string[];
}

/** Rounds to two decimals. This is subpixel precision and keeps the markup of an unchanged drawing stable. */
function round(value: number): number {
  return Math.round(value * 100) / 100;
}

/** Returns points on a circle, clockwise from the top. A single point is centered. */
export function ringPoints(count: number, center: Point, radius: number): Point[] {
  if (count === 1) return [center];
  return Array.from({ length: count }, (_, index) => {
    const angle = 2 * Math.PI * index / count - Math.PI / 2;
    return { x: round(center.x + radius * Math.cos(angle)), y: round(center.y + radius * Math.sin(angle)) };
  });
}

/**
 * Returns a size from `least` to `most` for each weight. The size follows the weight's rank and not its value, because
 * weights can have any magnitude.
 */
export function sizesByWeight(weights: readonly number[], least: number, most: number): number[] {
  const ranks = [...new Set(weights)].sort((one, other) => one - other);
  const highest = ranks.length - 1;
  return weights.map((weight) =>
    highest === 0 ? (least + most) / 2 : round(least + (most - least) * ranks.indexOf(weight) / highest)
  );
}

/** Maps a time to a position on an axis of length `width`, without clamping. */
export function positionOf(time: number, { from, to }: Span, width: number): number {
  return to === from ? 0 : round(width * (time - from) / (to - from));
}

/** Returns an SVG path with a bar for each visible span, at least `least` wide. */
export function barsPath(
  spans: readonly Span[],
  shown: Span,
  { width, top, height, least }: {
    readonly width: number;
    readonly top: number;
    readonly height: number;
    readonly least: number;
  },
): string {
  let path = "";
  for (const { from, to } of spans) {
    if (to < shown.from || from > shown.to) continue;
    const left = Math.max(0, positionOf(from, shown, width));
    const right = Math.min(width, positionOf(to, shown, width));
    const length = round(Math.min(Math.max(right - left, least), width - left));
    if (length > 0) path += `M${left} ${top}h${length}v${height}h${-length}z`;
  }
  return path;
}

/** Returns the spans in which the value satisfied `holds`. */
export function spansWhere<Value>(
  steps: readonly Step<Value>[],
  holds: (value: Value) => boolean,
  now: number,
): Span[] {
  const spans: Span[] = [];
  for (const [index, { at, value }] of steps.entries()) {
    if (holds(value) && at <= now) spans.push({ from: at, to: Math.min(steps[index + 1]?.at ?? now, now) });
  }
  return spans;
}

/** Returns the spans in which a member considered itself leader. */
export function beliefSpans({ beliefs }: Pick<Track, "beliefs">, now: number): Span[] {
  return beliefs.filter(({ from }) => from <= now).map((belief) => ({ from: belief.from, to: endOf(belief, now) }));
}

/** Two leaderships that overlap by no more than this many ms do not count as overlapping. That is a rounding error. */
const ROUNDING = 1e-3;

/** Returns the spans in which two or more members considered themselves leader. */
export function overlapsOf(tracks: readonly Pick<Track, "id" | "beliefs">[], now: number): Overlap[] {
  const all = tracks.flatMap((track) => beliefSpans(track, now).map((span) => ({ ...span, id: track.id })));
  all.sort((one, other) => one.from - other.from);
  const overlaps: Overlap[] = [];
  let open: typeof all = [];
  for (const span of all) {
    open = open.filter(({ to }) => to - span.from > ROUNDING);
    for (const other of open) {
      const to = Math.min(span.to, other.to);
      if (other.id !== span.id && to - span.from > ROUNDING) {
        overlaps.push({ from: span.from, to, members: [other.id, span.id] });
      }
    }
    open.push(span);
  }
  return overlaps;
}

const STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 15_000, 30_000, 60_000, 120_000, 300_000];
const HOUR = 3_600_000;

/** Returns the times for up to `most` tick marks on an axis. They are multiples of a round step, such as 5 s. */
export function ticksOf({ from, to }: Span, most: number): number[] {
  const wanted = (to - from) / most;
  const step = STEPS.find((each) => each >= wanted) ?? Math.max(600_000, Math.ceil(wanted / HOUR) * HOUR);
  const ticks: number[] = [];
  for (let tick = Math.ceil(from / step) * step; tick <= to && ticks.length < most; tick += step) ticks.push(tick);
  return ticks;
}

/** Formats a duration for a tick label, without trailing zeros. */
export function formatAge(ms: number): string {
  return ms < 60_000 ? `${Number((ms / 1000).toFixed(1))} s` : formatDuration(ms).replace(/ 0 (s|min|h)$/, "");
}

/** Formats a simulated time. */
export function formatSimulated(ms: number, digits = 3): string {
  return `${(ms / 1000).toFixed(digits)} s`;
}

/** Formats a weight to `digits` significant digits. */
export function formatWeight(weight: number, digits = 3): string {
  if (Number.isInteger(weight) && Math.abs(weight) < 1e6) return String(weight);
  return String(Number(weight.toPrecision(digits)));
}

/** Truncates a name in the middle, because generated names differ at the end. */
export function shorten(name: string, most: number): string {
  const letters = [...name];
  if (letters.length <= most) return name;
  const head = Math.floor((most - 1) / 3);
  return `${letters.slice(0, head).join("")}…${letters.slice(head + 1 - most).join("")}`;
}
