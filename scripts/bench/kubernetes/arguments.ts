/**
 * The command line of `deno task bench --kubernetes`.
 *
 * @module
 */

import { SMOKE_HELP } from "../../../support/harness/smoke.ts";
import { Arguments } from "../../../support/base/wanted.ts";
import { type Effort, effortOf } from "../effort.ts";
import { FAULTS } from "./faults.ts";
import { LOAD } from "./load.ts";
import { type Scene, SIZES } from "./scene.ts";

const SCENES = [...LOAD, ...FAULTS];
const JOBS = 18;

/** The help text. */
export const KUBERNETES_USAGE =
  `Usage: deno task bench --kubernetes [--smoke] [--scene NAME]... [--pods N]... [--jobs N]

Prints the load on a real API server, and the seconds without a leader or a ready pod, beside client-go, in 15 minutes.
Needs Linux, root, iproute2, nftables, util-linux, Go and Node, and is skipped without them.
Exits with 1 if a scene does not finish, or has two leaders at once. The pods' logs go to tmp/bench_kubernetes.

  --smoke       ${SMOKE_HELP}
  --scene NAME  only this scene; repeatable
  --pods N      only fleets of this size: ${SIZES.join(", ")}; repeatable
  --jobs N      fleets of each system that run at once (${JOBS}, which take about 5 GB)

Scenes:
${SCENES.map(({ name, rows }) => `  ${name.padEnd(14)}${rows.join("; ")}`).join("\n")}`;

/** Parsed command-line arguments. */
export interface KubernetesArguments {
  readonly help: boolean;
  readonly effort: Effort;
  readonly scenes: readonly Scene[];
  readonly sizes: readonly number[];
  readonly jobs: number;
}

/** Parses the arguments. Throws a RangeError if they are invalid. */
export function parseKubernetesArguments(args: readonly string[]): KubernetesArguments {
  const given = new Arguments("compare", args, ["--kubernetes", "--smoke"], ["--scene", "--pods", "--jobs"]);
  const effort = effortOf(args);
  const names = given.all("--scene", SCENES.map(({ name }) => name));
  const pods = given.all("--pods", SIZES.map(String));
  return {
    help: given.help,
    effort,
    scenes: SCENES.filter(({ name }) => names.length === 0 || names.includes(name)),
    sizes: effort.judged ? SIZES.filter((size) => pods.length === 0 || pods.includes(String(size))) : [3],
    jobs: given.number("--jobs", { least: 1, most: Infinity, whole: true }) ?? (effort.judged ? JOBS : effort.jobs),
  };
}
