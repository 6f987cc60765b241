/**
 * Checks the events that pods reported during a scene against the documented guarantees.
 *
 * @module
 */

import type { PodEvent } from "./pod_logs.ts";

/** The threshold for detecting a gap, in ms: two sampling intervals plus slack for a busy machine. */
const RESOLUTION = 60;

/** A period in which a pod led, according to its own samples. */
export interface Span {
  readonly pod: string;
  readonly from: number;
  readonly to: number;
}

/** The expected outcome of a scene. */
export interface Expectation {
  /** Maximum length of any gap without a leader, in ms. */
  readonly longest: number;
  /** Maximum number of leader changes. */
  readonly moves: number;
  /** Whether the disruption is voluntary. If so, no lease may expire. */
  readonly voluntary: boolean;
}

/** The outcome of a scene. */
export interface Verdict {
  /** The length of each gap without a leader, in ms. */
  readonly gaps: readonly number[];
  readonly moves: number;
  /** The reasons why leaders resigned. */
  readonly reasons: readonly string[];
  /** The violated expectations. Empty if all were met. */
  readonly problems: readonly string[];
}

/** Returns the spans in which pods led, ordered by start time. */
export function spansOf(events: readonly PodEvent[]): Span[] {
  const open = new Map<string, { pod: string; from: number; to: number }>();
  const spans: Span[] = [];
  for (const { pod, at, leads, event } of events) {
    const current = open.get(pod);
    if (leads === true) {
      if (current !== undefined) current.to = at;
      else {
        const span = { pod, from: at, to: at };
        open.set(pod, span);
        spans.push(span);
      }
    } else if (leads === false || event === "start") open.delete(pod);
  }
  return spans;
}

/** Judges the events since `from`. Assumes that a pod was leading before then. */
export function judge(events: readonly PodEvent[], from: number, expected: Expectation): Verdict {
  const spans = spansOf(events);
  const since = spans.filter(({ to }) => to >= from);
  const gaps = gapsIn(since);
  const moves = since.length - 1;
  const reasons = events.flatMap(({ at, event, reason }) =>
    at >= from && event === "resigned" && reason ? [reason] : []
  );
  const problems = [...overlaps(spans), ...falling(events)];
  for (const gap of gaps.filter((each) => each > expected.longest)) {
    problems.push(`nobody led for ${gap} ms, and it may be ${expected.longest}`);
  }
  if (moves > expected.moves) problems.push(`the lead moved ${moves} times, and it may ${expected.moves}`);
  if (since.length === 0) problems.push("nobody led");
  if (expected.voluntary && reasons.includes("lease-expired")) {
    problems.push("a lease expired, though nothing was broken");
  }
  return { gaps, moves, reasons, problems };
}

function gapsIn(spans: readonly Span[]): number[] {
  const gaps: number[] = [];
  let led = spans[0]?.to ?? 0;
  for (const { from, to } of spans.slice(1)) {
    if (from - led > RESOLUTION) gaps.push(from - led);
    led = Math.max(led, to);
  }
  return gaps;
}

/** All pods share one clock, so overlapping spans prove that there were two leaders. */
function overlaps(spans: readonly Span[]): string[] {
  return spans.flatMap((one, index) =>
    spans.slice(index + 1)
      .filter(({ pod, from }) => pod !== one.pod && from <= one.to)
      .map((other) => `${one.pod} and ${other.pod} led at the same time, for ${one.to - other.from} ms`)
  );
}

function falling(events: readonly PodEvent[]): string[] {
  const tokens = events.flatMap(({ pod, token }) => token === undefined ? [] : [{ pod, token }]);
  return tokens.slice(1).flatMap(({ pod, token }, index) => {
    const before = tokens[index];
    return before !== undefined && token <= before.token
      ? [`${pod} got token ${token} after ${before.pod} had got ${before.token}`]
      : [];
  });
}
