/**
 * `deno task simulate --scale`: large clusters in virtual time, and what they cost.
 *
 * @module
 */

import { SMOKE_NOTICE } from "../../harness/smoke.ts";
import { parseScale, type ScaleArguments, USAGE } from "./arguments.ts";
import type { Outcome, Setting } from "./experiment.ts";
import { EXPERIMENTS } from "./experiments.ts";
import { runWithWorkers } from "../workers.ts";
import { targetsOf, tell, tellSpeed, tellTarget, toJson } from "./report.ts";
import { readWanted } from "../../base/wanted.ts";

/** Runs the selected experiments and resolves with the exit code. */
export async function simulateScale(args: readonly string[]): Promise<number> {
  const wanted = readWanted(parseScale, args, USAGE);
  if (typeof wanted === "number") return wanted;
  return await measure(wanted) ? 0 : 1;
}

/** Runs each setting once and returns the outcomes in input order. Calls `done` as each finishes. */
export async function runAll(
  settings: readonly Setting[],
  workers: number,
  done: (outcome: Outcome) => void,
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  // The longest runs come first, so that no core idles at the end.
  const queue = settings.toSorted((a, b) => b.members - a.members).values();
  await runWithWorkers(workers, "setting", queue, (outcome, setting) => {
    outcomes[settings.indexOf(setting)] = outcome;
    done(outcome);
  });
  return outcomes;
}

async function measure({ smoke, only, workers, json, extent }: ScaleArguments): Promise<boolean> {
  if (smoke) console.log(SMOKE_NOTICE);
  const experiments = EXPERIMENTS.filter(({ name }) => only.length === 0 || only.includes(name));
  const settings = experiments.flatMap((experiment) => experiment.settings(extent));
  const begun = performance.now();
  let done = 0;
  const outcomes = await runAll(settings, workers, (outcome) => {
    done++;
    Deno.stderr.writeSync(new TextEncoder().encode(`${progress(outcome)}, ${done} of ${settings.length}\n`));
  });
  for (const line of tell(experiments, outcomes)) console.log(line);
  const targets = smoke ? [] : targetsOf(experiments, outcomes);
  console.log(`\n${tellSpeed(outcomes)}, ${((performance.now() - begun) / 1000).toFixed(0)} s in all`);
  for (const target of targets) console.log(tellTarget(target));
  const failed = outcomes.filter(({ failure }) => failure !== undefined).length;
  console.log(failed === 0 ? "all promises held" : `${failed} settings FAILED`);
  if (json !== undefined) await Deno.writeTextFile(json, toJson(outcomes, targets));
  return failed === 0 && targets.every(({ met }) => met);
}

function progress({ setting, seconds, failure }: Outcome): string {
  const { experiment, members, loss } = setting;
  const verdict = failure === undefined ? `${seconds.toFixed(1)} s` : "FAILED";
  return `${experiment}, ${members} members, ${Number((loss * 100).toFixed(1))} % loss: ${verdict}`;
}
