/**
 * Arguments of `deno task simulate --scale`.
 *
 * @module
 */

import { SMOKE_HELP } from "../../harness/smoke.ts";
import { Arguments, type Range } from "../../base/wanted.ts";
import type { Extent } from "./experiment.ts";
import { EXPERIMENTS } from "./experiments.ts";

/** Parsed command-line arguments. */
export interface ScaleArguments {
  readonly help: boolean;
  readonly smoke: boolean;
  readonly only: readonly string[];
  readonly workers: number;
  readonly json: string | undefined;
  readonly extent: Extent;
}

const FULL: Extent = {
  members: [10, 100, 1000],
  sizes: [10, 20, 50, 100, 200, 500, 1000],
  losses: [0, 0.05, 0.2, 0.3],
  seed: 1,
  crashes: 20,
  disasters: 10,
  memberHours: 20,
  hours: 1,
  elections: [100, 1000, 10_000],
};

const QUICK: Extent = {
  members: [10, 100],
  sizes: [10, 20, 50, 100],
  losses: [0, 0.2],
  seed: 1,
  crashes: 5,
  disasters: 2,
  memberHours: 2,
  hours: 0.02,
  elections: FULL.elections,
};

const SMOKE: Partial<Extent> = {
  members: [10],
  sizes: [10],
  crashes: 1,
  disasters: 1,
  memberHours: 0.01,
  hours: 0.001,
  elections: [10],
};

/** The help text. */
export const USAGE =
  `Usage: deno task simulate --scale [--quick] [--smoke] [--only NAME]... [--members N,N] [--loss P,P] [--seed S]
                                     [--crashes K] [--disasters K] [--member-hours H] [--hours H]
                                     [--workers W] [--json FILE]

Measures simulated large clusters with the default interval and timeout (200 and 1000 ms), under the usual checks.
Ends a run early once it has seen enough false removals.
Exits with 0 if all targets are met, and with 1 otherwise.

  --only NAME        runs one experiment; repeatable:
${EXPERIMENTS.map(({ name, about }) => `                     ${name.padEnd(12)}${firstClause(about)}`).join("\n")}
  --members N,N      sizes of the clusters (${FULL.members}; traffic: ${FULL.sizes})
  --loss P,P         packet loss in percent (${FULL.losses.map((loss) => loss * 100)}), in experiments that vary it
  --seed S           seed for all random choices (${FULL.seed})
  --crashes K        crashes in each setting of "crash" and "leader" (${FULL.crashes})
  --disasters K      disasters in each setting of "correlated" and "partition" (${FULL.disasters})
  --member-hours H   how long each setting of "healthy" and "slow" is watched (${FULL.memberHours})
  --hours H          duration of "hour" (${FULL.hours})
  --quick            defaults to small clusters and few repetitions
  --smoke            ${SMOKE_HELP}
  --workers W        settings that run at the same time (cores of this machine, at most 4)
  --json FILE        writes all samples to FILE
  --help             this text`;

function firstClause(about: string): string {
  return about.split(/[;:]/)[0] ?? about;
}

/** Parses the arguments. Throws a RangeError if they are invalid. */
export function parseScale(args: readonly string[]): ScaleArguments {
  const given = new Arguments("simulate", args, ["--scale", "--quick", "--smoke"], ["--only", ...VALUED]);
  const smoke = given.has("--smoke");
  return {
    help: given.help,
    smoke,
    only: given.all("--only", EXPERIMENTS.map(({ name }) => name)),
    workers: given.number("--workers", WHOLE) ?? Math.min(4, navigator.hardwareConcurrency),
    json: given.text("--json"),
    extent: { ...extentOf(given, given.has("--quick") ? QUICK : FULL), ...(smoke ? SMOKE : {}) },
  };
}

const VALUED = [
  ...["--members", "--loss", "--seed", "--crashes", "--disasters", "--member-hours", "--hours", "--workers", "--json"],
];

function extentOf(given: Arguments, base: Extent): Extent {
  const members = given.numbers("--members", SIZE);
  return {
    members: members ?? base.members,
    sizes: members ?? base.sizes,
    losses: given.numbers("--loss", PER_CENT)?.map((loss) => loss / 100) ?? base.losses,
    seed: given.number("--seed", { least: 0, most: 2 ** 32 - 1, whole: true }) ?? base.seed,
    crashes: given.number("--crashes", WHOLE) ?? base.crashes,
    disasters: given.number("--disasters", WHOLE) ?? base.disasters,
    memberHours: given.number("--member-hours", HOURS) ?? base.memberHours,
    hours: given.number("--hours", HOURS) ?? base.hours,
    elections: base.elections,
  };
}

const WHOLE: Range = { least: 1, most: 10_000, whole: true };
const SIZE: Range = { least: 2, most: 2000, whole: true };
const PER_CENT: Range = { least: 0, most: 90, whole: false };
const HOURS: Range = { least: 0.001, most: 100_000, whole: false };
