/**
 * `deno task simulate`: runs clusters in virtual time with seeded faults, and checks every promise after every event.
 *
 * @module
 */

import { walkPlanOf } from "../support/simulate/explore/walk_plan.ts";
import { reportFleet } from "../support/simulate/fleet/report.ts";
import { hasCopies } from "../support/simulate/copies/run_copy_seed.ts";
import { hasJobs, jobPlanOf } from "../support/simulate/jobs/plan.ts";
import { simulateScale } from "../support/simulate/scale/scale.ts";
import { planOf } from "../support/simulate/faults/seed_plan.ts";
import { include, noTotals, outcomeOf, replayCommand, seedsFrom, type Totals } from "../support/simulate/sweep.ts";
import { recordSeed, serveStory } from "../support/simulate/ui.ts";
import { runWithWorkers } from "../support/simulate/workers.ts";
import type { WorldPlan } from "../support/simulate/world/world_plan.ts";
import { DEFAULT_PORT } from "../support/harness/serve_page.ts";
import { Arguments, PORTS, readWanted } from "../support/base/wanted.ts";

const USAGE = `Usage: deno task simulate [--explore] [--seeds N] [--from S] [--workers W]
       deno task simulate [--explore] --seed S [--verbose]
       deno task simulate --seed S --ui [--port P]
       deno task simulate --fleet [--seeds N] [--from S]
       deno task simulate --scale [--help]

Simulates clusters with random faults in virtual time. Exits with 1 if a promise is broken.

  --seeds N     number of seeds to run (500)
  --from S      first seed (0); from 1000000 on, members keep their votes on disk, and from 2000000 on they
                have a witness instead; from 3000000 on, the host also proves their ends; from 4500000 on, UDP
                does not pass between all members; from 5000000 on, whole members run jobs
  --workers W   number of threads (1)
  --explore     runs short walks that target rare cases
  --seed S      replays one seed and prints its trace
  --verbose     adds every datagram to the trace, or with jobs every call of the store
  --ui          replays the seed in the browser
  --port P      the page's port on 127.0.0.1 (${DEFAULT_PORT})
  --fleet       counts the calls and packets of a Deployment with a witness, once for each seed
  --scale       runs experiments with large clusters`;

const WHOLE = { least: 0, most: Infinity, whole: true };

interface Options {
  help: boolean;
  seeds: number;
  from: number;
  seed: number | undefined;
  workers: number;
  verbose: boolean;
  ui: boolean;
  /** Whether to run random walks. */
  explore: boolean;
  fleet: boolean;
  port: number;
}

/** Reads the arguments of a sweep or a replay. Throws a RangeError for a wrong one. */
export function parseArguments(args: readonly string[]): Options {
  const switches = ["--verbose", "--ui", "--explore", "--fleet"];
  const given = new Arguments("simulate", args, switches, ["--seeds", "--from", "--seed", "--workers", "--port"]);
  const options: Options = {
    help: given.help,
    seeds: given.number("--seeds", WHOLE) ?? 500,
    from: given.number("--from", WHOLE) ?? 0,
    seed: given.number("--seed", WHOLE),
    workers: given.number("--workers", WHOLE) ?? 1,
    verbose: given.has("--verbose"),
    ui: given.has("--ui"),
    explore: given.has("--explore"),
    fleet: given.has("--fleet"),
    port: given.number("--port", PORTS) ?? DEFAULT_PORT,
  };
  const { help, seeds, seed, workers, ui, explore, fleet } = options;
  if (help) return options;
  if (ui && seed === undefined) throw given.error(`"--ui" shows one seed, and needs "--seed"`);
  if (ui && explore) throw given.error(`"--ui" cannot be combined with "--explore"`);
  if (ui && hasJobs(seed!)) throw given.error(`"--ui" cannot show a seed with jobs or copies`);
  if (fleet && (explore || seed !== undefined || workers > 1 || seeds === 0)) {
    throw given.error(`"--fleet" takes only "--from", and "--seeds" of at least 1`);
  }
  return options;
}

/** Serves one seed's page until interrupted. */
async function show(seed: number, port: number): Promise<boolean> {
  const { outcome, story } = recordSeed(seed);
  const server = serveStory(story, port);
  console.log(`seed ${seed}, ${(outcome.simulated / 1000).toFixed(1)} s: ${server.url}\nCtrl-C ends it.`);
  await new Promise<void>((resolve) => {
    for (const signal of ["SIGINT", "SIGTERM"] as const) Deno.addSignalListener(signal, resolve);
  });
  await server.close();
  return outcome.failure === undefined;
}

function printPlan(seed: number, explore: boolean): void {
  if (!explore && hasCopies(seed)) return;
  if (!explore && hasJobs(seed)) {
    const settings = Object.entries(jobPlanOf(seed)).map(([name, value]) => `${name} ${value}`);
    return console.log(settings.join(", "));
  }
  const plan: WorldPlan = explore ? walkPlanOf(seed) : planOf(seed);
  const { machines, interval, timeout, quorum, preemptAfter, quarantine = timeout, drift, work, lists } = plan;
  console.log(
    `${explore ? "walk" : "seed"} ${seed}: interval ${interval}, timeout ${timeout}, quorum ${quorum}, ` +
      `preempt ${preemptAfter !== undefined}, quarantine ${quarantine}, drift ${drift}` +
      (work === undefined ? "" : `, work ${work}, lists ${JSON.stringify(lists)}`),
  );
  if (plan.witness !== undefined) console.log(`  witness: ${JSON.stringify(plan.witness)}`);
  for (const { name, weight, eligible, voter, configured, rate, skew } of machines) {
    const place = configured ? voter ? "" : ", does not vote" : ", not in the others' configuration";
    const role = `${eligible ? "" : ", observer"}${place}`;
    console.log(`  ${name}: weight ${weight.toFixed(3)}, clock rate ${rate}, wall skew ${skew.toFixed(0)} ms${role}`);
  }
}

/** Replays one seed with a readable trace. */
async function replay(seed: number, explore: boolean, verbose: boolean): Promise<boolean> {
  printPlan(seed, explore);
  const line = (time: number, member: string, text: string): void => {
    console.log(`${(time / 1000).toFixed(6).padStart(11)}  ${member.padEnd(8)}${text}`);
  };
  const { failure, simulated } = await outcomeOf(seed, explore, { line, verbose });
  console.log(failure === undefined ? `ok: ${(simulated / 1000).toFixed(1)} s` : `FAILED: ${failure.text}`);
  return failure === undefined;
}

async function sweepAll({ seeds, from, workers, explore }: Options): Promise<boolean> {
  const totals = noTotals();
  const began = performance.now();
  let shown = began;
  const progress = (): void => {
    const terminal = Deno.stderr.isTerminal();
    if (performance.now() - shown < (terminal ? 500 : 10_000)) return;
    shown = performance.now();
    const hours = (totals.simulated / 3_600_000).toFixed(1);
    const text = `${totals.seeds}/${seeds} seeds, ${hours} simulated hours, ${totals.failures.length} failed`;
    const line = terminal ? `\r${text} ` : `${text}\n`;
    Deno.stderr.writeSync(new TextEncoder().encode(line));
  };
  const done = (outcome: Parameters<typeof include>[1]): void => {
    include(totals, outcome);
    if (outcome.failure !== undefined) {
      console.log(`\nseed ${outcome.seed} FAILED: ${outcome.failure.text}\n  ${replayCommand(outcome.seed, explore)}`);
    }
    progress();
  };
  await runWithWorkers(workers, explore ? "walk" : "seed", seedsFrom(from, seeds), done);
  print(totals, (performance.now() - began) / 1000, explore, !explore && hasJobs(from));
  return totals.failures.length === 0;
}

function print(totals: Totals, seconds: number, explore: boolean, isOfJobs: boolean): void {
  const hours = totals.simulated / 3_600_000;
  const speed = totals.simulated / 1000 / seconds;
  console.log(
    `\n${totals.seeds} ${explore ? "walks" : "seeds"}, ${hours.toFixed(2)} simulated hours in ${seconds.toFixed(1)} s`,
  );
  console.log(
    `${speed.toFixed(0)} simulated seconds per second, ${(totals.steps / seconds).toFixed(0)} steps per second`,
  );
  if (!isOfJobs) {
    console.log(`${totals.elections} elections, ${totals.handovers} of them by hand-over`);
    console.log(
      `${totals.forgotten} tokens that did not grow because the voters had lost their state (the documented limit)`,
    );
    console.log(`${totals.worst.toFixed(2)} timeouts was the longest avoidable time without a leader`);
  }
  const faults = Object.entries(totals.faults).sort(([a], [b]) => a < b ? -1 : 1);
  for (const [kind, count] of faults) console.log(`  ${kind.padEnd(18)}${count}`);
  console.log(totals.failures.length === 0 ? "all promises held" : `${totals.failures.length} seeds FAILED:`);
  for (const { seed, text } of totals.failures.slice(0, 20)) {
    console.log(`  ${replayCommand(seed, explore)}    ${text}`);
  }
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--scale")) return await simulateScale(args);
  const options = readWanted(parseArguments, args, USAGE);
  if (typeof options === "number") return options;
  const { seed, verbose, ui, explore, port } = options;
  if (options.fleet) return reportFleet([...seedsFrom(options.from, options.seeds)]) ? 0 : 1;
  if (seed === undefined) return await sweepAll(options) ? 0 : 1;
  try {
    return (ui ? await show(seed, port) : await replay(seed, explore, verbose)) ? 0 : 1;
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    return 1;
  }
}

if (import.meta.main) Deno.exit(await main(Deno.args));
