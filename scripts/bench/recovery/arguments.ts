/**
 * The command line of `deno task bench --recovery`.
 *
 * @module
 */

import { SMOKE_HELP } from "../../../support/harness/smoke.ts";
import { Arguments } from "../../../support/base/wanted.ts";
import { type Effort, effortOf } from "../effort.ts";
import { select } from "../peers/arguments.ts";
import { type System, SYSTEMS } from "./contenders.ts";
import type { Turn } from "./play.ts";
import { type Scene, SCENES } from "./scenes.ts";

const JOBS = 12;

/** The help text. */
export const RECOVERY_USAGE = `Usage: deno task bench --recovery [--smoke] [--scene NAME]... [--only TEXT]... [--jobs N]

Prints the seconds without a leader after ordinary faults, beside two locks, in about six minutes.
Needs Linux, root, iproute2, nftables, util-linux, Postgres, Redis and Node, and is skipped without them.
Exits with 1 if a scene breaks, or if this library has two leaders at once or misses a bound.

  --smoke       ${SMOKE_HELP}
  --scene NAME  only this scene; repeatable
  --only TEXT   only systems whose name contains this: ${SYSTEMS.map(({ name }) => name).join(", ")}
  --jobs N      clusters that run at once (${JOBS})

Scenes:
${SCENES.map(({ name, title }) => `  ${name.padEnd(14)}${title}`).join("\n")}`;

/** Parsed command-line arguments. */
export interface RecoveryArguments {
  readonly help: boolean;
  readonly effort: Effort;
  readonly scenes: readonly Scene[];
  readonly systems: readonly System[];
  readonly jobs: number;
}

/** Parses the arguments. Throws a RangeError if they are invalid. */
export function parseRecoveryArguments(args: readonly string[]): RecoveryArguments {
  const given = new Arguments("compare", args, ["--recovery", "--smoke"], ["--scene", "--only", "--jobs"]);
  const effort = effortOf(args);
  const names = given.all("--scene", SCENES.map(({ name }) => name));
  return {
    help: given.help,
    effort,
    scenes: SCENES.filter(({ name }) => names.length === 0 || names.includes(name)),
    systems: select(given, "--only", SYSTEMS, ({ name }) => name),
    jobs: given.number("--jobs", { least: 1, most: Infinity, whole: true }) ?? (effort.judged ? JOBS : effort.jobs),
  };
}

/** Returns the turns to play, the long ones first. In a smoke run each scene has one system, and they alternate. */
export function turnsOf({ scenes, systems, effort }: RecoveryArguments): Turn[] {
  const turns = scenes.flatMap((scene, row) => {
    const able = systems.filter(({ store }) => scene.stores?.includes(store) ?? true);
    const playing = able.filter((_, column) => effort.judged || column === row % able.length);
    return playing.map((system) => ({ scene, system }));
  });
  return [...turns.filter(({ scene }) => scene.isLong), ...turns.filter(({ scene }) => !scene.isLong)];
}
