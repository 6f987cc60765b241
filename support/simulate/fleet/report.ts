/**
 * `deno task simulate --fleet`: the calls and packets of a Deployment with a witness.
 *
 * @module
 */

import { greatest, median } from "../../harness/statistics.ts";
import { table } from "../../harness/table.ts";
import { measureCrowd, type Measured, measureSteady } from "./measure.ts";

/** Measures everything once for each seed, and prints it. Returns whether all bounds are met. */
export function reportFleet(seeds: readonly number[]): boolean {
  console.log(`${seeds.length} seeds, each figure as median (worst)\n`);
  const crowd = [measureCrowd(seeds)];
  const steady = [3, 30].flatMap((
    size,
  ) => [measureSteady(seeds, size, "young"), measureSteady(seeds, size, "settled")]);
  for (const rows of [crowd, steady]) console.log(`${tableOf(rows).join("\n")}\n`);
  const missed = [...crowd, ...steady].flatMap(({ name, missed }) => missed.map((text) => `MISSED: ${name}: ${text}`));
  console.log(missed.length === 0 ? "all promises held" : missed.join("\n"));
  return missed.length === 0;
}

function tableOf(rows: readonly Measured[]): string[] {
  const short = (value: number): number => Number(value.toFixed(value < 10 ? 2 : 1));
  const cellOf = (values: readonly number[]): string => `${short(median(values))} (${short(greatest(values))})`;
  return table(
    ["scene", ...Object.keys(rows[0]!.figures)],
    rows.map(({ name, figures }) => [name, ...Object.values(figures).map(cellOf)]),
  );
}
