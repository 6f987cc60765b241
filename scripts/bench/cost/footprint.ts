/**
 * `deno task bench --footprint`: the memory and the startup CPU that a member adds to a process.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { currentNpm } from "../../build_npm.ts";
import { ROOT } from "../../../support/base/process.ts";
import { SMOKE_HELP } from "../../../support/harness/smoke.ts";
import { median } from "../../../support/harness/statistics.ts";
import { table } from "../../../support/harness/table.ts";
import { runtimeAt } from "../../../support/base/runtimes.ts";
import { stageJsr } from "../../release/jsr.ts";
import { Arguments, readWanted } from "../../../support/base/wanted.ts";
import { type Effort, effortOf } from "../effort.ts";
import { playRound, type Sample, type Subject } from "./footprint/round.ts";

const USAGE = `Usage: deno task bench --footprint [--quick] [--smoke] [--against FOLDER]

Measures an idle process, an empty worker with a socket, and a member, in Node and Deno. Prints the medians
of ten interleaved rounds: at the first lead of a cluster of one, and after a minute as the leader of three.

  --quick           three rounds of five seconds
  --smoke           ${SMOKE_HELP}
  --against FOLDER  also measures this checkout, in which "deno task build:npm" has run`;

const PACKAGE = "npm/package/dist/mod.js";
const COLUMNS = [
  "runtime",
  "process",
  "CPU to start, ms",
  "times an empty worker",
  "memory at the start, MiB",
  "private",
  "steady, MiB",
  "private",
];

interface FootprintArguments {
  readonly help: boolean;
  readonly effort: Effort;
  readonly against?: string;
}

/** Parses the arguments. Throws if they are invalid. */
export function parseFootprintArguments(args: readonly string[]): FootprintArguments {
  const given = new Arguments("compare", args, ["--footprint", "--quick", "--smoke"], ["--against"]);
  const against = given.text("--against");
  if (against !== undefined && !existsSync(resolve(against, PACKAGE))) {
    throw given.refusal("--against", `a checkout that has ${PACKAGE}`, against);
  }
  return { help: given.help, effort: effortOf(args), against };
}

/** A line of the table. */
export interface Row extends Subject {
  readonly runtime: string;
  readonly name: string;
}

type Measure = (sample: Sample) => number;

/** `jsr` is the folder with this checkout's package for JSR. */
async function rowsFor(checkouts: readonly string[], jsr: string): Promise<Row[]> {
  const rowsIn = (runtime: string, command: Subject["command"], entries: Record<string, string>): Row[] => [
    { runtime, command, role: "idle", name: "idle" },
    { runtime, command, role: "worker", name: "empty worker" },
    ...Object.entries(entries).flatMap(([name, entry]) =>
      checkouts.map((checkout): Row => ({
        runtime,
        command,
        role: "leader",
        library: pathToFileURL(resolve(checkout, entry)).href,
        name: checkout === ROOT ? name : `${name} of ${checkout}`,
      }))
    ),
  ];
  const { version, program } = await runtimeAt("Node", "node");
  const deno = [Deno.execPath(), "run", "-A", "--quiet"] as const;
  return [
    ...rowsIn(`Node ${version}`, [program], { package: PACKAGE }),
    ...rowsIn(`Deno ${Deno.version.deno}`, deno, { package: PACKAGE, sources: "mod.ts" }),
    {
      runtime: `Deno ${Deno.version.deno}`,
      command: deno,
      role: "leader",
      name: "JSR",
      library: pathToFileURL(`${jsr}/mod.ts`).href,
    },
  ];
}

/**
 * Formats the medians. Each row but the idle one shows what it adds to the idle process of its runtime. A member's row
 * also divides the CPU that it adds by that of the empty worker.
 */
export function footprintCells(rows: readonly Row[], rounds: readonly (readonly Sample[])[]): string[][] {
  const cpu: Measure = ({ start }) => start.cpu;
  const memories: Measure[] = [
    ({ start }) => start.memory,
    ({ start }) => start.private ?? NaN,
    ({ steady }) => steady.memory,
    ({ steady }) => steady.private ?? NaN,
  ];
  const medianOf = (row: number, measure: Measure): number =>
    median(rounds.flatMap((round) => round[row] ?? []).map(measure));
  return rows.map(({ runtime, name, role }, index) => {
    const rowOf = (wanted: Row["role"]) => rows.findIndex((row) => row.runtime === runtime && row.role === wanted);
    const addedBy = (row: number, measure: Measure) => medianOf(row, measure) - medianOf(rowOf("idle"), measure);
    const cellOf = (measure: Measure): string => {
      if (role === "idle") return medianOf(index, measure).toFixed(1);
      const added = addedBy(index, measure);
      return `${added < 0 ? "" : "+"}${added.toFixed(1)}`;
    };
    const ratio = role === "leader" ? (addedBy(index, cpu) / addedBy(rowOf("worker"), cpu)).toFixed(1) : "";
    return [runtime, name, cellOf(cpu), ratio, ...memories.map(cellOf)];
  });
}

/** Runs the benchmark and resolves with the exit code. */
export async function benchFootprint(args: readonly string[]): Promise<number> {
  const wanted = readWanted(parseFootprintArguments, args, USAGE);
  if (typeof wanted === "number") return wanted;
  await currentNpm();
  using jsr = await stageJsr();
  const rows = await rowsFor(wanted.against === undefined ? [ROOT] : [ROOT, wanted.against], jsr.cwd);
  const [count, stay] = [wanted.effort.samples(10, 3), wanted.effort.ms(60_000, 5_000)];
  const rounds: Sample[][] = [];
  while (rounds.length < count) {
    rounds.push(await playRound(rows, stay));
    console.log(
      `\nAfter round ${rounds.length} of ${count}:\n${table(COLUMNS, footprintCells(rows, rounds)).join("\n")}`,
    );
  }
  return 0;
}
