/**
 * Reads the settings of `democracy exec`. Variables and the file may serve a job and a service alike, so a setting that
 * does not apply is an error only as a flag.
 *
 * @module
 */

import { JOB_SETTINGS, SCHEDULE_SETTINGS } from "./job_settings.ts";
import { readSettings } from "./read_settings.ts";
import { only, type Setting } from "./setting.ts";
import {
  type Environment,
  EXEC_SETTINGS,
  type ExecValues,
  flagOf,
  type Flags,
  MEMBER_SETTINGS,
  WATCH_SETTINGS,
} from "./settings.ts";
import { UsageError } from "../errors/usage_error.ts";
import type { Warn } from "./values.ts";

/** Settings that do not apply, and the end of the error for such a flag. */
type Exclusion = readonly [names: readonly string[], why: string];

/** A timeout of this many ms or more was probably meant as the time limit of a job. */
const SUSPECT_TIMEOUT = 60_000;

/** Returns the settings that apply. Throws a UsageError if a value is invalid, or flags conflict. */
export function readExecSettings(flags: Flags, environment: Environment, warn: Warn): ExecValues {
  const deciding = only(JOB_SETTINGS, "job", "schedule");
  const { job, schedule } = readSettings(deciding, flags, environment, () => {});
  if (job === undefined && schedule !== undefined) {
    throw new UsageError("--schedule needs --job NAME, under which the firings are recorded");
  }
  // Two signs of an unset shell variable are refused. In `--job $NAME --ui`, the next flag would be recorded as the
  // name of a job. An empty DEMOCRACY_SCHEDULE would turn a schedule into a single run.
  if (String(job).startsWith("-")) throw new UsageError("--job needs a name that does not begin with a dash");
  if (job !== undefined && schedule === undefined && environment.DEMOCRACY_SCHEDULE !== undefined) {
    throw new UsageError("DEMOCRACY_SCHEDULE is set but empty; give it a pattern, or unset it to run the job once");
  }
  const exclusions: Exclusion[] = [];
  if (job === undefined) {
    exclusions.push([namesOf(JOB_SETTINGS), "needs --job NAME"]);
    // Without `--job`, only the flag `--http` starts a server. DEMOCRACY_HTTP and the file may hold the address of a
    // sidecar on this machine, which is already in use.
    if (flags.http === undefined) exclusions.push([namesOf(WATCH_SETTINGS), "needs --http"]);
  } else {
    exclusions.push([["once"], "must be left out beside --job, which runs the command once in the whole cluster"]);
    exclusions.push([["election"], "must be left out beside --job, which has an election of its own"]);
    if (schedule === undefined) exclusions.push([namesOf(SCHEDULE_SETTINGS), "needs --schedule PATTERN"]);
  }
  for (const exclusion of exclusions) refuse(flags, exclusion);
  const excluded = exclusions.flatMap(([names]) => names);
  const settings = [...MEMBER_SETTINGS, ...EXEC_SETTINGS].filter(({ name }) => !excluded.includes(name));
  const values = readSettings(settings, flags, environment, warn);
  if (values.http === undefined) refuse(flags, [namesOf(WATCH_SETTINGS), "needs --http"]);
  if (job !== undefined && values.timeLimit === undefined && Number(values.timeout) >= SUSPECT_TIMEOUT) {
    warn("--timeout is the election's lease, so a failover takes that long; to limit the job's run, use --time-limit");
  }
  return values;
}

function namesOf(settings: readonly Setting[]): string[] {
  return settings.map(({ name }) => name);
}

function refuse(flags: Flags, [names, why]: Exclusion): void {
  const stray = names.find((name) => flags[name] !== undefined);
  if (stray !== undefined) throw new UsageError(`${flagOf(stray)} ${why}`);
}
