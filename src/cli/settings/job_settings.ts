/**
 * The settings with which `democracy exec` runs a job.
 *
 * @module
 */

import { numberIn } from "../../base/typed_text.ts";
import { listOf } from "./setting.ts";
import { parseBoolean, parseDuration, parseNumber, type Warn } from "./values.ts";
import { parseWitness } from "./witness_choice.ts";

/** Settings that only a job with a schedule reads. */
export const SCHEDULE_SETTINGS = listOf([
  { name: "timezone", value: "<zone>", help: "time zone of --schedule, such as Europe/Rome; default UTC" },
  {
    name: "catchUp",
    value: "<which>",
    help: "which missed firings of --schedule are made up; default last",
    choices: ["none", "last", "all"],
  },
  {
    name: "rerun",
    value: "[boolean]",
    help: "false: skips a firing of --schedule whose runner died, instead of running it again",
    parse: parseBoolean,
  },
  {
    name: "jitter",
    value: "<duration>",
    help: "delays each firing of --schedule by up to this long",
    parse: parseDuration,
  },
]);

/** All settings of a job. */
export const JOB_SETTINGS = listOf([
  {
    name: "job",
    value: "<name>",
    help: "runs the command once in the cluster, and exits with 0 on every member when it has succeeded",
  },
  {
    name: "schedule",
    value: "<pattern>",
    help: 'runs --job on one member at each firing of a cron pattern, such as "0 3 * * *"',
  },
  ...SCHEDULE_SETTINGS,
  {
    name: "timeLimit",
    value: "<duration>",
    help: "how long an attempt of --job may take; then it has failed, and the command gets SIGTERM",
    parse: parseTimeLimit,
  },
  {
    name: "retries",
    value: "<number>",
    help: "further attempts after --job fails or runs out of time; default 2, or 0 with --schedule",
    parse: parseNumber,
  },
  {
    name: "backoff",
    value: "<duration>",
    help: "the wait before the first retry of --job; it doubles with each; default: two timeouts",
    parse: parseDuration,
  },
  {
    name: "store",
    value: "<where>",
    help: "records what --job has run; takes the values of --witness, and defaults to it. Other users can see flags, " +
      "so put a password in the variable or a file",
    parse: parseWitness,
  },
]);

/** Warns of a small number without a unit, which was probably meant as seconds. */
function parseTimeLimit(value: unknown, label: string, warn: Warn): number {
  const ms = parseDuration(value, label);
  const isBare = numberIn(String(value)) !== undefined;
  if (isBare && ms > 0 && ms < 1000) warn(`${label} has no unit, so it means ${ms} ms; for seconds, write ${ms}s`);
  return ms;
}
