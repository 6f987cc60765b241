/**
 * Renders the results as a table.
 *
 * @module
 */

import { greatest, median } from "../../../support/harness/statistics.ts";
import { table } from "../../../support/harness/table.ts";
import { labelOf } from "./contender.ts";
import type { Row } from "./outcome.ts";

const HEAD = [
  ...["system, interval/timeout", "members", "cold start", "crash", "stop", "resign", "wrong after SIGSTOP"],
  ...["store away: no leader", "two leaders"],
  ...["CPU ms/s", "leader's", "MiB", "mean packets/s", "follower's", "leader's"],
];

function middle(values: readonly number[], decimals = 0): string {
  return values.length === 0 ? "-" : median(values).toFixed(decimals);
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
    ...[wrong(outcome.pause), spread(outcome.leaderless), wrong(outcome.overlap)],
    ...[middle(outcome.cpu, 2), middle(outcome.leaderCpu, 2), middle(outcome.memory)],
    ...[outcome.packets, outcome.sent, outcome.leaderSent].map((values) => middle(values, 1)),
  ]);
  return table(HEAD, cells);
}
