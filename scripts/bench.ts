/**
 * `deno task bench`: measures speed and cost on loopback against targets. Each member runs in its own process.
 *
 * @module
 */

import { CALL, START } from "./bench/latency/calls.ts";
import { STEADY, WITNESS } from "./bench/cost/steady.ts";
import { CPU_LIMIT } from "./bench/cpu_limit/cpu_limit.ts";
import { type Effort, effortOf } from "./bench/effort.ts";
import { ELECTIONS, MANY_LEADS } from "./bench/cost/elections.ts";
import { COLD_START, CRASH, FALSE_FAILOVERS, FAST_CRASH, HAND_OVER } from "./bench/latency/failover.ts";
import { FENCE, FENCED_WORKERS } from "./bench/latency/fence.ts";
import { cells, COLUMNS, type Figure, type Section, unjudged } from "./bench/figure.ts";
import { benchFootprint } from "./bench/cost/footprint.ts";
import { benchKubernetes } from "./bench/kubernetes/kubernetes.ts";
import { LONE } from "./bench/latency/lone.ts";
import { median, percentile } from "../support/harness/statistics.ts";
import { benchPeers } from "./bench/peers/peers.ts";
import { benchRecovery } from "./bench/recovery/recovery.ts";
import { REQUESTS } from "./bench/requests/requests.ts";
import { benchSchedules } from "./bench/schedules/schedules.ts";
import { STATE } from "./bench/latency/state.ts";
import { STORE_RETURN } from "./bench/latency/store_return.ts";
import { UnavailableError } from "./bench/unavailable.ts";
import { SMOKE_HELP, SMOKE_NOTICE } from "../support/harness/smoke.ts";
import { table } from "../support/harness/table.ts";
import { Arguments, readWanted } from "../support/base/wanted.ts";

/** These need much time or quiet, so they run only if `--only` names them. */
const ON_REQUEST = [FAST_CRASH, FALSE_FAILOVERS, CPU_LIMIT, STORE_RETURN, ...REQUESTS];

const SECTIONS: readonly Section[] = [
  ...[CALL, START, LONE, COLD_START, HAND_OVER, CRASH, STATE, STEADY, WITNESS, ELECTIONS, MANY_LEADS],
  ...[FENCE, FENCED_WORKERS],
  ...ON_REQUEST,
];

const NAMES = SECTIONS.map(({ name }) => name);

const USAGE = `Usage: deno task bench [--quick] [--smoke] [--only NAME]... [--json FILE]
       deno task bench --peers [--help]
       deno task bench --recovery [--help]
       deno task bench --schedules [--help]
       deno task bench --kubernetes [--help]
       deno task bench --footprint [--help]
       deno task bench --elections [--quick] [--smoke]

Measures on 127.0.0.1 with one process per member, in about half an hour.
Exits with 0 if all targets are met, and with 1 otherwise.

  --quick       fewer samples and shorter times, under five minutes
  --smoke       ${SMOKE_HELP}
  --only NAME   runs one of ${NAMES.join(", ")}; repeatable
                These run only when named: ${ON_REQUEST.map(({ name }) => name).join(", ")}
  --json FILE   writes the raw values to FILE
  --help        this text`;

/** Parsed command-line arguments. */
export interface BenchArguments {
  readonly help: boolean;
  readonly effort: Effort;
  readonly only: readonly string[];
  readonly json: string | undefined;
}

/** Parses the arguments. Throws a RangeError if they are invalid. */
export function parseArguments(args: readonly string[]): BenchArguments {
  const given = new Arguments("measure", args, ["--quick", "--smoke", "--elections"], ["--only", "--json"]);
  const only = [...given.all("--only", NAMES), ...given.has("--elections") ? [ELECTIONS.name, MANY_LEADS.name] : []];
  return { help: given.help, effort: effortOf(args), only, json: given.text("--json") };
}

/** Returns the named sections, or the default ones if there is no name. */
export function sectionsOf(only: readonly string[]): Section[] {
  return SECTIONS.filter((section) => only.length > 0 ? only.includes(section.name) : !ON_REQUEST.includes(section));
}

/** The figures as JSON, with all their values. */
export function toJson(figures: readonly Figure[]): string {
  const told = figures.map((figure) => ({
    ...figure,
    what: figure.what.trim(),
    met: figure.met ?? null,
    median: median(figure.values),
    p99: percentile(figure.values, 0.99),
  }));
  const { os, arch } = Deno.build;
  const machine = { os, arch, cores: navigator.hardwareConcurrency, deno: Deno.version.deno };
  return `${JSON.stringify({ machine, at: new Date().toISOString(), figures: told }, undefined, 2)}\n`;
}

async function measure({ effort, only, json }: BenchArguments): Promise<boolean> {
  const figures: Figure[] = [];
  const broken: string[] = [];
  console.log(`Deno ${Deno.version.deno}, ${navigator.hardwareConcurrency} cores, loopback, ${effort.name} run`);
  for (const { name, about, run } of sectionsOf(only)) {
    const begun = performance.now();
    console.log(`\n${name}: ${about}`);
    try {
      for await (const measured of run(effort)) {
        const figure = effort.judged ? measured : unjudged(measured);
        figures.push(figure);
        console.log(
          `  ${cells(figure).filter((cell) => cell !== "").join(" | ")}${figure.note ? `  (${figure.note})` : ""}`,
        );
      }
    } catch (error) {
      if (error instanceof UnavailableError) {
        console.log(`  skipped: ${error.message}`);
        continue;
      }
      broken.push(name);
      console.log(`  FAILED: ${error instanceof Error ? error.stack : error}`);
    }
    console.log(`  ${((performance.now() - begun) / 1000).toFixed(1)} s`);
  }
  console.log(`\n${table(COLUMNS, figures.map(cells)).join("\n")}\n`);
  console.log("p99 uses the nearest rank, so it is the maximum if there are fewer than 100 values.");
  if (json !== undefined) await Deno.writeTextFile(json, toJson(figures));
  const missed = figures.filter(({ met }) => met === false);
  const reached = figures.filter(({ met }) => met === true).length;
  if (effort.judged) console.log(`${reached} of ${reached + missed.length} targets met`);
  for (const { what, target } of missed) console.log(`missed: ${what.trim()} (${target})`);
  for (const name of broken) console.log(`failed: ${name}`);
  return missed.length === 0 && broken.length === 0;
}

async function main(args: readonly string[]): Promise<number> {
  if (!effortOf(args).judged) console.log(SMOKE_NOTICE);
  if (args.includes("--footprint")) return await benchFootprint(args);
  if (args.includes("--peers")) return await benchPeers(args.filter((each) => each !== "--peers"));
  if (args.includes("--recovery")) return await benchRecovery(args);
  if (args.includes("--schedules")) return await benchSchedules(args);
  if (args.includes("--kubernetes")) return await benchKubernetes(args);
  const wanted = readWanted(parseArguments, args, USAGE);
  if (typeof wanted === "number") return wanted;
  return await measure(wanted) ? 0 : 1;
}

if (import.meta.main) Deno.exit(await main(Deno.args));
