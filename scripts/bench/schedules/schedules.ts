/**
 * `deno task bench --schedules`: many schedules that fire in the same second, beside pg-boss.
 *
 * @module
 */

import { readWanted } from "../../../support/base/wanted.ts";
import { wantProgram } from "../peers/installs.ts";
import { UnavailableError } from "../unavailable.ts";
import { parseSchedulesArguments, SCHEDULES_USAGE, type SchedulesArguments } from "./arguments.ts";
import { missesOf, type Row, tableOf, titleOf } from "./report.ts";
import { installPackages } from "./systems.ts";
import { runTrial } from "./trial.ts";

/** How many flaws of one trial are printed. */
const SHOWN_FLAWS = 5;

/** Runs the benchmark, and returns the exit code. */
export async function benchSchedules(args: readonly string[]): Promise<number> {
  const wanted = readWanted(parseSchedulesArguments, args, SCHEDULES_USAGE);
  if (typeof wanted === "number") return wanted;
  try {
    return await compare(wanted, await prepare(wanted)) ? 0 : 1;
  } catch (error) {
    if (!(error instanceof UnavailableError)) throw error;
    console.log(`schedules: skipped: ${error.message}`);
    return 0;
  }
}

async function prepare({ trials }: SchedulesArguments): Promise<string> {
  if (Deno.build.os !== "linux") throw new UnavailableError("it needs Linux");
  const programs = new Set(trials.flatMap(({ system }) => system.database.programs));
  for (const program of ["node", ...programs]) await wantProgram(program);
  return await installPackages();
}

async function compare({ trials, effort }: SchedulesArguments, packages: string): Promise<boolean> {
  const rows: Row[] = [];
  for (const trial of trials) {
    console.log(titleOf(trial));
    try {
      const outcome = await runTrial(trial, packages, effort);
      rows.push({ ...trial, ...outcome });
      for (const flaw of outcome.flaws.slice(0, SHOWN_FLAWS)) console.log(`  ${flaw}`);
      if (outcome.flaws.length > SHOWN_FLAWS) console.log(`  and ${outcome.flaws.length - SHOWN_FLAWS} more`);
    } catch (error) {
      console.log(`  FAILED: ${error instanceof Error ? error.stack : error}`);
    }
  }
  console.log(`\n${tableOf(rows)}`);
  const misses = effort.judged ? missesOf(rows) : [];
  for (const miss of misses) console.log(`missed: ${miss}`);
  return rows.length === trials.length && misses.length === 0;
}
