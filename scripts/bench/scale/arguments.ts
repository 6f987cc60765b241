/**
 * Arguments of `deno task bench --scale`.
 *
 * @module
 */

import { SMOKE_HELP } from "../../harness/smoke.ts";
import { Arguments } from "../../wanted.ts";
import { type Effort, effortOf } from "../effort.ts";

/** Parsed command-line arguments. */
export interface ScaleBenchArguments {
  readonly help: boolean;
  readonly effort: Effort;
  /** Sizes, from small to large. */
  readonly members: readonly number[];
  readonly processes: number;
  /** Durations in ms. */
  readonly warmUp: number;
  readonly window: number;
  readonly out: string;
}

const SIZES = [5, 10, 20, 50, 100, 200, 400];

/** The help text. */
export const SCALE_USAGE =
  `Usage: deno task bench --scale [--quick] [--smoke] [--members N,N] [--processes P] [--seconds S] [--warm-up S]
                                  [--out FOLDER]

Measures the cost per member by cluster size, over UDP on 127.0.0.1. Each process runs several members on its main
thread. Sizes grow until a cluster fails to form in time, or two sizes in a row remove a healthy member. Writes
report.html, SVG charts and figures.json. Exits with 1 if no size succeeds.

  --members N,N    sizes (${SIZES})
  --processes P    processes (4)
  --seconds S      measurement time per size (10)
  --warm-up S      wait between the election and the measurement (10)
  --quick          5, 10 and 20 members, 2 s each
  --smoke          ${SMOKE_HELP}
  --out FOLDER     output folder (tmp/bench_scale)
  --help           this text`;

const DEFAULTS = { members: SIZES, processes: 4, warmUp: 10_000, window: 10_000 };
const QUICK = { ...DEFAULTS, members: [5, 10, 20], warmUp: 1000, window: 2000 };

/** Parses the arguments. Throws a RangeError if they are invalid. */
export function parseScaleBench(args: readonly string[]): ScaleBenchArguments {
  const options = ["--members", "--processes", "--seconds", "--warm-up", "--out"];
  const given = new Arguments("measure", args, ["--scale", "--quick", "--smoke"], options);
  const base = given.has("--quick") ? QUICK : DEFAULTS;
  const effort = effortOf(args);
  const ms = (name: string, least: number, otherwise: number): number =>
    effort.ms((given.number(name, { least, most: 3600, whole: false }) ?? otherwise / 1000) * 1000);
  const members = given.numbers("--members", { least: 2, most: 1000, whole: true }) ?? base.members;
  return {
    help: given.help,
    effort,
    members: effort.variants(members.toSorted((one, other) => one - other)).map((size) => effort.size(size)),
    processes: given.number("--processes", { least: 1, most: 64, whole: true }) ?? base.processes,
    warmUp: ms("--warm-up", 0, base.warmUp),
    window: ms("--seconds", 0.5, base.window),
    out: given.text("--out") ?? `${effort.out}/bench_scale`,
  };
}
