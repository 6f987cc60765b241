/**
 * The table of `deno task bench --schedules`, and this library's targets.
 *
 * @module
 */

import { greatest, median, percentile } from "../../../support/harness/statistics.ts";
import { table } from "../../../support/harness/table.ts";
import type { Cost, Outcome, Trial } from "./trial.ts";

/** The bounds for the 99th percentile of lateness in ms, and for the first peak in MiB. The first row that fits applies. */
const BOUNDS = [
  { witnesses: ["postgres", "redis"], schedules: 1000, lateness: 1000, peak: 160 },
  { witnesses: ["mysql"], schedules: 1000, lateness: 3000, peak: 190 },
  { witnesses: ["postgres"], schedules: 10_000, lateness: 5000, peak: 650, growth: 1.5 },
];
/** The bound for the calls per firing, as a multiple of a lone member's, unless a row above has its own `growth`. */
const GROWTH = 1.25;

const COSTS = ["statements", "calls", "CPU", "server CPU"];
const HEAD = [
  ...["system", "schedules", "members", "start s", "rebalanced s", "late median", "p99", "max"],
  ...COSTS.map((name) => `${name}/firing`),
  ...COSTS.map((name) => `idle ${name}/s`),
  "first peak MiB",
  "last MiB",
];

/** A trial and what it has found. */
export type Row = Trial & Outcome;

/** Names a trial. */
export function titleOf({ system, schedules, members }: Trial): string {
  return `${system.name}, ${schedules} schedules on ${members}`;
}

/** Formats the figures. */
export function tableOf(rows: readonly Row[]): string {
  const lines = table(HEAD, rows.map(cellsOf));
  return [...lines, "", "Lateness and CPU are in ms. Costs are the cluster's, and MiB the largest member's."].join(
    "\n",
  );
}

/** Returns the targets that this library has missed. */
export function missesOf(rows: readonly Row[]): string[] {
  return rows.filter(({ system }) => system.kind === "democracy").flatMap((row) => {
    const lone = rows.find(({ system, schedules, members }) =>
      system === row.system && schedules === row.schedules && members === 1
    );
    const { lateness = Infinity, peak = Infinity, growth = GROWTH } = BOUNDS.find(({ witnesses, schedules }) =>
      witnesses.includes(row.system.database.witness) && row.schedules <= schedules
    ) ?? {};
    return [
      ...percentile(row.lateness, 0.99) <= lateness ? [] : [`p99 of lateness within ${lateness} ms`],
      ...row.peak <= peak ? [] : [`a first peak within ${peak} MiB`],
      ...row.perFiring.calls <= growth * (lone?.perFiring.calls ?? Infinity) ? [] : ["as few calls as a lone member"],
      ...row.flaws.length === 0 ? [] : ["each firing once, under one lead and without a warning"],
    ].map((target) =>
      `${titleOf(row)}: ${target}`
    );
  });
}

function cellsOf(row: Row): string[] {
  const { system, schedules, members, start, rebalanced, lateness, perFiring, perIdleSecond, peak, memory } = row;
  const costs = ({ statements, calls, memberCpu, serverCpu }: Cost): string[] => [
    rounded(statements),
    system.kind === "democracy" ? rounded(calls) : "-",
    rounded(memberCpu),
    rounded(serverCpu),
  ];
  return [
    system.name,
    ...[schedules, members].map(String),
    ...[start, rebalanced].map((ms) => Number.isNaN(ms) ? "-" : (ms / 1000).toFixed(1)),
    ...[median(lateness), percentile(lateness, 0.99), greatest(lateness)].map(String),
    ...costs(perFiring),
    ...costs(perIdleSecond),
    peak.toFixed(0),
    memory.toFixed(0),
  ];
}

function rounded(value: number): string {
  if (Number.isNaN(value)) return "-";
  return value.toFixed(value < 1 ? 2 : value < 10 ? 1 : 0);
}
