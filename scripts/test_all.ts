/**
 * `deno task test:all`: runs the tests that `deno task test` omits because they are slow or need more than Deno and
 * npm. It first lists the prerequisites and any tests that it must skip.
 *
 * `--ci` omits the nightly tests, and tests the npm package in the local Node instead of the other runtimes.
 *
 * @module
 */

import { currentNpm } from "./build_npm.ts";
import { ensureBinaries } from "../tests/support/kubernetes/binaries.ts";
import { ensurePrograms } from "../tests/support/kubernetes/cluster_programs.ts";
import { UnavailableError } from "../tests/support/kubernetes/unavailable_error.ts";
import { runSteps, type Step } from "./steps.ts";
import type { Tally } from "./tally.ts";
import { testFilesInBackground, testFilesInLanes } from "./test.ts";
import { isCpuBound, isIn, isNightly, isQuick, REST, SLOW, testFiles } from "./test/groups.ts";
import { tellNeeds } from "./test/needs.ts";
import { OTHERS, testNpm } from "./test_npm.ts";

/** The scenes on kubelets. They are busy and judge gaps in real time, so only the background runs beside them. */
const CLUSTER = "tests/kubernetes/cluster";

const IS_CI = Deno.args.includes("--ci");
const FILES = (await testFiles()).filter((file) => !isQuick(file) && !(IS_CI && isNightly(file)));

/** Floods run alone: the sender needs one processor, and the member another to drain its socket. */
function isFlood(file: string): boolean {
  return file.endsWith("flood_test.ts");
}

async function tellAll(): Promise<void> {
  console.log("test:all needs more than Deno and npm for some tests:");
  for (const line of await tellNeeds(REST.flatMap(({ need }) => need ?? []))) console.log(line);
  if (!IS_CI) console.log(`  the npm package in other runtimes: run where npm has Node or Bun ${OTHERS.join(", ")}`);
  const chosen = REST.filter(({ isNightly }) => !(IS_CI && isNightly));
  const lines = [...SLOW, ...chosen.map(({ path, why }) => `${path}: ${why}`)];
  console.log(`and runs\n${lines.map((line) => `  ${line}`).join("\n")}\n`);
}

/** Obtains the binaries up front, because a concurrent build would slow other tests. */
async function prepareKubernetes(): Promise<void> {
  try {
    await ensureBinaries((line) => console.log(`control plane: ${line}`));
    await ensurePrograms((line) => console.log(`cluster: ${line}`));
  } catch (error) {
    if (!(error instanceof UnavailableError)) throw error;
    console.log(`Kubernetes: ${error.message}`);
  }
}

/** The files that run in lanes, beside each other. */
const IN_LANES = FILES.filter((file) => !isCpuBound(file) && !isIn(file, CLUSTER) && !isFlood(file));

const foreground = Promise.withResolvers<void>();
let background: Promise<Tally> | undefined;

/** Starts the files that only compute, once. They go on beside the later steps. */
function computeInBackground(): Promise<Tally> {
  return background ??= testFilesInBackground(FILES.filter(isCpuBound), foreground.promise);
}

const STEPS: readonly Step[] = [
  { name: "floods", run: () => testFilesInLanes(FILES.filter(isFlood)) },
  {
    name: "long tests",
    async run() {
      // Several files use the package, and must not build it at the same time.
      await Promise.all([currentNpm(), prepareKubernetes()]);
      // A later step reports the outcome.
      computeInBackground().catch(() => {});
      return await testFilesInLanes(IN_LANES.filter((file) => !isNightly(file)));
    },
  },
  // One nightly file among the others would leave all real-time tests a single lane.
  ...IS_CI ? [] : [{ name: "nightly tests", run: () => testFilesInLanes(IN_LANES.filter(isNightly)) }],
  {
    name: `npm package in ${IS_CI ? "the local Node" : "other Nodes and in Bun"}`,
    run: async () => await testNpm({ here: IS_CI, others: IS_CI ? [] : OTHERS }, await currentNpm()),
  },
  { name: "kubelets", run: () => testFilesInLanes(FILES.filter((file) => isIn(file, CLUSTER))) },
  {
    name: "simulations and mutants",
    run() {
      foreground.resolve();
      return computeInBackground();
    },
  },
];

if (import.meta.main) {
  if (!IS_CI && !Deno.env.get("DEMOCRACY_CLUSTER_SCENES")) Deno.env.set("DEMOCRACY_CLUSTER_SCENES", "nightly");
  await tellAll();
  Deno.exit(await runSteps(STEPS));
}
