/**
 * Formats findings as table cells.
 *
 * @module
 */

import { percentile } from "../../harness/statistics.ts";
import { TIMEOUT } from "./cluster_plan.ts";
import type { Setting } from "./experiment.ts";

/** The names of the columns that {@linkcode spread} fills. */
export function spreadColumns(what: string): string[] {
  return [what, "p90", "p99", "max"];
}

/** Formats the median, p90, p99 and maximum of ms values as multiples of the timeout. */
export function spread(values: readonly number[]): string[] {
  return [0.5, 0.9, 0.99, 1].map((share) => inTimeouts(percentile(values, share)));
}

/** Formats ms as a multiple of the timeout. Infinity means that the event was not observed in time. */
export function inTimeouts(ms: number): string {
  if (Number.isNaN(ms)) return "-";
  return ms === Infinity ? "not yet" : (ms / TIMEOUT).toFixed(2);
}

/** Formats a fraction as a percentage. */
export function percent(share: number): string {
  return `${Number((share * 100).toFixed(1))} %`;
}

/** Returns the cells that identify a row's setting. */
export function settingCells({ members, loss }: Setting): string[] {
  return [String(members), percent(loss)];
}

/** The column names for {@linkcode settingCells}. */
export const SETTING_COLUMNS = ["members", "loss"];

/** Formats a rate without rounding small values to zero. */
export function rate(value: number): string {
  return value === 0 ? "0" : value >= 100 ? value.toFixed(0) : value.toPrecision(3);
}
