/**
 * `deno task bench --scale`: measures per-member cost by cluster size, with real sockets.
 *
 * @module
 */

import { table } from "../../harness/table.ts";
import { DEFAULT_TIMING } from "../../harness/stand.ts";
import { parseScaleBench, SCALE_USAGE, type ScaleBenchArguments } from "./arguments.ts";
import { measure, type Measurement } from "./measure.ts";
import { cellsOf, chartsOf, COLUMNS, isCarried, memoryShares, pageOf, tellCarried, tellMemory } from "./report.ts";
import { readWanted } from "../../wanted.ts";

/** Time allowed for cluster formation, in ms: a base plus an amount per member. */
const GATHERING_TIME = { base: 30_000, each: 100 };

/** Runs the benchmark and resolves with the exit code. */
export async function benchScale(args: readonly string[]): Promise<number> {
  const wanted = readWanted(parseScaleBench, args, SCALE_USAGE);
  if (typeof wanted === "number") return wanted;
  await Deno.mkdir(wanted.out, { recursive: true });
  const measured = await measureSizes(wanted);
  await report(wanted, measured);
  return measured.some((each) => succeeded(wanted, each)) ? 0 : 1;
}

/** A busy machine causes removals, so they count only in a judged run. */
function succeeded({ effort }: ScaleBenchArguments, measurement: Measurement): boolean {
  return effort.judged ? isCarried(measurement) : measurement.formation !== undefined;
}

async function measureOne(
  { processes, warmUp, window }: ScaleBenchArguments,
  members: number,
): Promise<Measurement> {
  const patience = GATHERING_TIME.base + members * GATHERING_TIME.each;
  return await measure({ members, processes, ...DEFAULT_TIMING, warmUp, window, patience });
}

async function measureSizes(wanted: ScaleBenchArguments): Promise<Measurement[]> {
  const measured: Measurement[] = [];
  for (const members of wanted.members) {
    let measurement: Measurement;
    try {
      measurement = await measureOne(wanted, members);
    } catch (error) {
      console.error(`${members} members: ${error instanceof Error ? error.message : error}`);
      break;
    }
    measured.push(measurement);
    const cells = cellsOf(measurement, DEFAULT_TIMING.interval);
    console.error(COLUMNS.map((name, index) => `${name} ${cells[index]}`).join(", "));
    // Unrelated load can cause a single failure, so the next size may still work.
    const failures = measured.slice(-2).filter((each) => !isCarried(each)).length;
    if (measurement.formation === undefined || failures === 2) break;
  }
  return measured;
}

async function report({ out }: ScaleBenchArguments, measured: readonly Measurement[]): Promise<void> {
  const { interval } = DEFAULT_TIMING;
  const cores = navigator.hardwareConcurrency;
  const machine = `Deno ${Deno.version.deno}, ${Deno.build.os} ${Deno.build.arch}, ${cores} cores`;
  // Failed sizes appear only in the table, because they never reached a steady state.
  const carried = measured.filter(isCarried);
  const charts = chartsOf(carried, interval);
  const told = { machine, ...DEFAULT_TIMING, at: new Date().toISOString() };
  for (const [name, svg] of charts) await Deno.writeTextFile(`${out}/${name}.svg`, `${svg}\n`);
  await Deno.writeTextFile(`${out}/report.html`, pageOf(measured, charts, told, cores));
  const figures = { ...told, memory: memoryShares(measured) ?? null, measured };
  await Deno.writeTextFile(`${out}/figures.json`, `${JSON.stringify(figures, undefined, 2)}\n`);
  console.log(`\n${table(COLUMNS, measured.map((each) => cellsOf(each, interval))).join("\n")}\n`);
  console.log(`${tellCarried(measured, cores)}\n${tellMemory(measured)}\n${out}/report.html`);
}
