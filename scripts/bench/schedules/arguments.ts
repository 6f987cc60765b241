/**
 * The command line of `deno task bench --schedules`.
 *
 * @module
 */

import { SMOKE_HELP } from "../../../support/harness/smoke.ts";
import { Arguments } from "../../../support/base/wanted.ts";
import { type Effort, effortOf } from "../effort.ts";
import { select } from "../peers/arguments.ts";
import { SYSTEMS } from "./systems.ts";
import type { Trial } from "./trial.ts";

const POSITIVE = { least: 1, most: Infinity, whole: true };

/** The help text. */
export const SCHEDULES_USAGE =
  `Usage: deno task bench --schedules [--smoke] [--only TEXT]... [--count N]... [--members N]...

Fires many schedules in the same second, beside pg-boss, and prints their lateness and cost, in about 30 minutes.
Needs Linux, Node and the servers (Postgres, Redis, MariaDB, MongoDB, MinIO), and is skipped without them.
Exits with 1 if a trial breaks, or if this library exceeds a bound, loses a lead, warns, or does not run each firing once.

  --smoke       ${SMOKE_HELP}
  --only TEXT   only systems whose name contains this: ${SYSTEMS.map(({ name }) => name).join(", ")}
  --count N     the number of schedules (100 to 10000, by system); repeatable
  --members N   the size of the cluster (3, and also 1 for postgres(url)); repeatable`;

/** Parsed command-line arguments. */
export interface SchedulesArguments {
  readonly help: boolean;
  readonly effort: Effort;
  readonly trials: readonly Trial[];
}

/** Parses the arguments. Throws a RangeError if they are invalid. */
export function parseSchedulesArguments(args: readonly string[]): SchedulesArguments {
  const given = new Arguments("compare", args, ["--schedules", "--smoke"], ["--only", "--count", "--members"]);
  const effort = effortOf(args);
  const systems = select(given, "--only", SYSTEMS, ({ name }) => name);
  const trials = systems.flatMap((system) =>
    effort.variants(given.numbers("--count", POSITIVE) ?? system.counts).flatMap((count) =>
      effort.variants(given.numbers("--members", POSITIVE) ?? system.members)
        .map((members) => ({ system, schedules: effort.size(count), members }))
    )
  );
  return { help: given.help, effort, trials };
}
