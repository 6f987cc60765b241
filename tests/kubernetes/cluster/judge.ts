/**
 * Checks the events that pods reported during a scene against the documented guarantees. Safety is unconditional.
 * Timing is judged without the time that the pods measurably lost to the machine or the API server.
 *
 * @module
 */

import type { PodEvent } from "./pod_logs.ts";

/** A period on the machine's clock, in ms. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** A period in which a pod certainly led: from the end of its first sample to the start of its last. */
interface Span extends Period {
  readonly pod: string;
  readonly token: number;
}

/** The expected outcome of a scene. */
export interface Expectation {
  /** The members' lease, in ms. */
  readonly timeout: number;
  /** Maximum length of any gap without a leader, in ms. */
  readonly longest: number;
  /** Counts a gap only from the first or the last start of a member in it. */
  readonly since?: "first start" | "last start";
  /** Maximum number of leader changes. Each also needs a leader that ended. */
  readonly moves: number;
}

/** The outcome of a scene. */
export interface Verdict {
  /** Each gap without a leader, and the part of it that was lost to stalls and Lease writes, in ms. */
  readonly gaps: readonly { readonly ms: number; readonly lost: number }[];
  readonly moves: number;
  /** The violated expectations. Empty if all were met. */
  readonly problems: readonly string[];
  /** The violations that followed a stall long enough to cost a lease. */
  readonly excused: readonly string[];
}

/** A violated expectation and when it was observed. */
interface Finding extends Period {
  readonly text: string;
}

function spansOf(events: readonly PodEvent[]): Span[] {
  const open = new Map<string, { token: number; to: number }>();
  const spans: Span[] = [];
  for (const { pod, at, since = at, token, event } of events) {
    if (event === "follows") open.delete(pod);
    if (token === undefined) continue;
    const current = open.get(pod);
    if (current?.token === token) current.to = since;
    else {
      const span = { pod, token, from: at, to: since };
      open.set(pod, span);
      spans.push(span);
    }
  }
  return spans;
}

/** Returns all safety violations: two leaders at once, or a token that did not increase. */
export function safetyProblems(events: readonly PodEvent[]): string[] {
  const spans = spansOf(events);
  return spans.flatMap((one, index) =>
    spans.slice(index + 1).flatMap((later) => {
      const isOther = later.pod !== one.pod;
      if (isOther && later.token === one.token) return `${one.pod} and ${later.pod} both had token ${one.token}`;
      // An interrupted sample does not show which of the two came first.
      if (later.to <= one.from) return [];
      if (isOther && later.from < one.to) return `${one.pod} and ${later.pod} both led at ${later.from}`;
      return later.token < one.token ? `${later.pod} had token ${later.token} after ${one.pod} had ${one.token}` : [];
    })
  );
}

/** Judges gaps, moves and expired leases in a period. A pod must have led at its start and at its end. */
export function judge(events: readonly PodEvent[], period: Period, expected: Expectation): Verdict {
  const spans = spansOf(events).filter(({ from, to }) => to >= period.from && from <= period.to);
  const changes = spans.slice(1).map((next, index) => {
    const last = spans[index]!;
    const starts = events.filter(({ event, at }) => event === "start" && at > last.to && at < next.from);
    const start = expected.since && starts.at(expected.since === "first start" ? 0 : -1);
    const gap = { from: start?.at ?? last.to, to: next.from };
    return { ...gap, last, next, ms: gap.to - gap.from, lost: timeIn(events, ["stall", "mint"], gap) };
  });
  const moves = changes.filter(({ last, next }) => last.token !== next.token);
  // A stalled successor can lose its turn to a lighter pod, which ends sooner.
  const prompt = moves.filter((move) => timeIn(events, ["stall"], move) < expected.timeout / 10);
  const findings: Finding[] = [
    ...changes.filter(({ ms, lost }) => ms - lost > expected.longest).map((gap) => ({
      ...gap,
      text: `nobody led for ${gap.ms} ms, and the limit is ${expected.longest} plus ${gap.lost} lost`,
    })),
    ...moves.filter(({ last, to }) => !hasEnded(events, last, to))
      .map((move) => ({ ...move, text: `the lead left ${move.last.pod}, which had not ended` })),
    ...prompt.slice(expected.moves, expected.moves + 1)
      .map(() => ({ ...period, text: `the lead moved ${moves.length} times, and the limit is ${expected.moves}` })),
    ...expiries(events, period),
  ];
  const excused = findings.filter((finding) => isStarved(events, finding, expected.timeout));
  const problems = findings.filter((finding) => !excused.includes(finding)).map(({ text }) => text);
  return {
    gaps: changes.map(({ ms, lost }) => ({ ms, lost })),
    moves: moves.length,
    problems: spans.length === 0 ? ["nobody led"] : problems,
    excused: excused.map(({ text }) => text),
  };
}

/** Whether the leader was terminated or broken between its election and `by`. */
function hasEnded(events: readonly PodEvent[], leader: Span, by: number): boolean {
  const elected = events.find(({ token }) => token === leader.token)?.at ?? leader.from;
  return events.some(({ pod, event, at }) =>
    pod === leader.pod && (event === "SIGTERM" || event === "fault") && at >= elected && at <= by
  );
}

function expiries(events: readonly PodEvent[], { from, to }: Period): Finding[] {
  const broken = events.filter(({ event }) => event === "fault").map(({ pod }) => pod);
  return events.filter(({ pod, at, text }) =>
    text === "lease-expired" && at >= from && at <= to && !broken.includes(pod)
  )
    .map(({ pod, at }) => ({ from: at, to: at, text: `the lease of ${pod} expired, though nothing was broken` }));
}

/** Whether one pod was stalled for half of a lease, in the period or the two leases before it. */
function isStarved(events: readonly PodEvent[], { from, to }: Period, timeout: number): boolean {
  const stalls = events.filter(({ event, at, since = at }) =>
    event === "stall" && at >= from - 2 * timeout && since <= to
  );
  return stalls.some(({ pod, at }) =>
    timeIn(stalls.filter((stall) => stall.pod === pod), ["stall"], { from: at - timeout, to: at }) >= timeout / 2
  );
}

/** Returns the ms of the period that events of these kinds cover. Simultaneous events count once. */
export function timeIn(events: readonly PodEvent[], kinds: readonly PodEvent["event"][], period: Period): number {
  const parts = events.filter(({ event }) => kinds.includes(event))
    .map(({ at, since = at }) => ({ from: since, to: Math.min(at, period.to) }))
    .sort((one, other) => one.from - other.from);
  let [total, reached] = [0, period.from];
  for (const { from, to } of parts) {
    total += Math.max(0, to - Math.max(from, reached));
    reached = Math.max(reached, to);
  }
  return total;
}
