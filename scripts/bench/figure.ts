/**
 * Benchmark results and their formatting.
 *
 * @module
 */

import { greatest, median, percentile } from "../../support/harness/statistics.ts";
import type { Effort } from "./effort.ts";

/** One line of the table. */
export interface Figure {
  readonly what: string;
  /** The target, or `report` if there is none. */
  readonly target: string;
  readonly unit: string;
  /** The raw values. */
  readonly values: readonly number[];
  /** Whether the target was met, or undefined if there is none. */
  readonly met: boolean | undefined;
  /** A remark shown with the numbers. */
  readonly note?: string;
}

/** A group of measurements. */
export interface Section {
  readonly name: string;
  /** Describes the scenario. */
  readonly about: string;
  /** Yields each figure as it is measured. */
  run(effort: Effort): AsyncIterable<Figure>;
}

/** A figure whose median, p95, p99 or greatest value may not exceed a bound; each bound is optional. */
export function bounded(
  figure: Pick<Figure, "what" | "unit" | "values" | "note">,
  bounds: { readonly median?: number; readonly p95?: number; readonly p99?: number; readonly most?: number },
): Figure {
  const { values, unit } = figure;
  const checks: [string, number | undefined, number][] = [
    ["median", bounds.median, median(values)],
    ["p95", bounds.p95, percentile(values, 0.95)],
    ["p99", bounds.p99, percentile(values, 0.99)],
    ["max", bounds.most, greatest(values)],
  ];
  const set = checks.filter(([, bound]) => bound !== undefined);
  const target = set.map(([name, bound]) => `${name} <= ${bound}`).join(", ");
  const measured = values.length > 0 && values.every(Number.isFinite);
  const met = measured && set.every(([, bound, value]) => value <= (bound ?? Infinity));
  return {
    ...figure,
    target: set.length === 0 ? "report" : `${target} ${unit}`,
    met: set.length === 0 ? undefined : met,
  };
}

/** A figure without a target. */
export function reported(what: string, unit: string, values: readonly number[], note?: string): Figure {
  return bounded({ what, unit, values, note }, {});
}

/** A figure that has to be 0 every time. */
export function zero(what: string, unit: string, values: readonly number[]): Figure {
  return { what, unit, values, target: "0", met: values.length > 0 && values.every((value) => value === 0) };
}

/** Returns the figure without its target. */
export function unjudged(figure: Figure): Figure {
  return { ...figure, target: "report", met: undefined };
}

/** Formats a number with enough digits for comparison. */
export function digits(value: number): string {
  if (Number.isNaN(value)) return "-";
  const size = Math.abs(value);
  return value.toFixed(size === 0 || size >= 1000 ? 0 : size >= 10 ? 1 : 3);
}

/** The cells of a figure in the table. */
export function cells({ what, target, unit, values, met }: Figure): string[] {
  return [
    what,
    target,
    digits(median(values)),
    digits(percentile(values, 0.99)),
    unit,
    String(values.length),
    met === undefined ? "" : met ? "yes" : "NO",
  ];
}

/** The names of the columns. */
export const COLUMNS = ["figure", "target", "median", "p99", "unit", "n", "met"];
