/**
 * Arguments of `deno task bench --scale`.
 *
 * @module
 */

import { SMOKE_HELP } from "../../harness/smoke.ts";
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
  const given = new Map<string, string>();
  const flags = new Set<string>();
  for (let index = 0; index < args.length; index++) {
    const [name = "", joined] = (args[index] ?? "").split(/=(.*)/s);
    if (["--scale", "--quick", "--smoke", "--help"].includes(name)) {
      flags.add(name);
      continue;
    }
    if (!["--members", "--processes", "--seconds", "--warm-up", "--out"].includes(name)) {
      throw new RangeError(`Cannot measure: unknown argument "${args[index]}"`);
    }
    const value = joined ?? args[++index];
    if (value === undefined || value === "") throw new RangeError(`Cannot measure: "${name}" needs a value`);
    given.set(name, value);
  }
  const base = flags.has("--quick") ? QUICK : DEFAULTS;
  const number = (name: string, otherwise: number, least: number, most: number): number => {
    const text = given.get(name);
    return text === undefined ? otherwise : readNumber(name, text, least, most);
  };
  const sizes = given.get("--members")?.split(",").map((text) => readWhole("--members", text, 2, 1000));
  const effort = effortOf(args);
  const members = [...sizes ?? base.members].sort((one, other) => one - other);
  return {
    help: flags.has("--help"),
    effort,
    members: effort.variants(members).map((size) => effort.size(size)),
    processes: given.has("--processes") ? readWhole("--processes", given.get("--processes")!, 1, 64) : base.processes,
    warmUp: effort.ms(number("--warm-up", base.warmUp / 1000, 0, 3600) * 1000),
    window: effort.ms(number("--seconds", base.window / 1000, 0.5, 3600) * 1000),
    out: given.get("--out") ?? `${effort.out}/bench_scale`,
  };
}

function readWhole(name: string, text: string, least: number, most: number): number {
  const value = readNumber(name, text, least, most);
  if (Number.isInteger(value)) return value;
  throw new RangeError(`Cannot measure: "${name}" must be a whole number, got "${text}"`);
}

function readNumber(name: string, text: string, least: number, most: number): number {
  const value = Number(text.trim() === "" ? NaN : text);
  if (value >= least && value <= most) return value;
  throw new RangeError(`Cannot measure: "${name}" must be a number from ${least} to ${most}, got "${text}"`);
}
