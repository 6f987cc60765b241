/**
 * Renders the results as a table and a chart.
 *
 * @module
 */

import { greatest, median } from "../../harness/statistics.ts";
import { table } from "../../harness/table.ts";
import { labelOf } from "./contender.ts";
import type { Outcome, Row } from "./outcome.ts";

/**
 * Results that the project measured on 2026-11-25. They are not rerun, because client-go needs an API server and
 * whole-second leases.
 */
const QUOTED = ["client-go 15/10/2 s (2026-11-25)", "3", "-", "17745", "15881", "-", "6 of 6", "0.6", "-", "28", "0.8"];

const HEAD = [
  ...["system, interval/timeout", "members", "cold start", "crash", "stop", "resign", "wrong after SIGSTOP"],
  ...["CPU ms/s", "leader's", "MiB", "mean packets/s", "follower's", "leader's"],
];

function middle(values: readonly number[], places = 0): string {
  return values.length === 0 ? "-" : median(values).toFixed(places);
}

function spread(values: readonly number[]): string {
  return values.length === 0 ? "-" : `${middle(values)} (max ${greatest(values).toFixed(0)})`;
}

function wrong(values: readonly number[]): string {
  const times = values.filter((value) => value > 0);
  const most = times.length === 0 ? "" : `, up to ${greatest(times).toFixed(0)} ms`;
  if (values.some(Number.isNaN)) return "never replaced";
  return values.length === 0 ? "-" : `${times.length} of ${values.length}${most}`;
}

/** Returns the table's lines. Values are medians and times are in ms. CPU and memory are per follower. */
export function tableOf(rows: readonly Row[]): string[] {
  const cells = rows.map(({ contender, members, outcome }) => [
    ...[labelOf(contender), String(members), middle(outcome.start)],
    ...[outcome.crash, outcome.stop, outcome.resign].map(spread),
    ...[wrong(outcome.pause), middle(outcome.cpu, 2), middle(outcome.leaderCpu, 2), middle(outcome.memory)],
    ...[outcome.packets, outcome.sent, outcome.leaderSent].map((values) => middle(values, 1)),
  ]);
  return table(HEAD, [...cells, QUOTED]);
}

const CHART = { width: 760, label: 320, bar: 18, gap: 8, top: 34 };
const PANELS = [
  { title: "crash to another leader, ms", read: ({ crash }: Outcome) => median(crash), color: "#c2410c" },
  { title: "clean stop to another leader, ms", read: ({ stop }: Outcome) => median(stop), color: "#0369a1" },
  { title: "CPU of a member at rest, ms/s", read: ({ cpu }: Outcome) => median(cpu), color: "#4d7c0f" },
] as const;

function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}

function panel(rows: readonly Row[], { title, read, color }: (typeof PANELS)[number], top: number): string {
  const values = rows.map(({ outcome }) => read(outcome));
  const most = Math.max(1, ...values);
  const { width, label, bar, gap } = CHART;
  const bars = rows.map(({ contender, members }, index) => {
    const value = values[index] ?? NaN;
    const y = top + CHART.top + index * (bar + gap);
    const length = value / most * (width - label - 80);
    const told = value.toFixed(value < 10 ? 1 : 0);
    const name = `${escaped(labelOf(contender))}, ${members} members`;
    return `<text x="${label - 8}" y="${y + 14}" text-anchor="end">${name}</text>` +
      `<rect x="${label}" y="${y}" width="${length.toFixed(1)}" height="${bar}" fill="${color}"/>` +
      `<text x="${(label + length + 6).toFixed(1)}" y="${y + 14}">${told}</text>`;
  });
  return `<text x="${label}" y="${top + 22}" font-weight="bold">${title}</text>${bars.join("")}`;
}

/** Returns a bar chart of crash failover, graceful stop and cost. */
export function chartOf(rows: readonly Row[]): string {
  const { width, top, bar, gap } = CHART;
  const panels: string[] = [];
  let all = 0;
  for (const each of PANELS) {
    const measured = rows.filter(({ outcome }) => Number.isFinite(each.read(outcome)));
    if (measured.length === 0) continue;
    panels.push(panel(measured, each, all));
    all += top + measured.length * (bar + gap) + 16;
  }
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${all}" font-family="sans-serif" font-size="12">` +
    `<rect width="${width}" height="${all}" fill="white"/>${panels.join("")}</svg>`;
}
