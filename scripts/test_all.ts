/**
 * `deno task test:all`: runs the tests that `deno task test` omits because they are slow or need more than Deno and
 * npm. It first lists the prerequisites and any tests that it must skip.
 *
 * @module
 */

import { ensureBinaries } from "./kubernetes/binaries.ts";
import { ensurePrograms } from "./kubernetes/cluster_programs.ts";
import { UnavailableError } from "./kubernetes/unavailable_error.ts";
import { runSteps, type Step } from "./steps.ts";
import { testFilesInLanes } from "./test.ts";
import { isIn, isRest, REST, testFiles } from "./test/groups.ts";
import { tellNeeds } from "./test/needs.ts";
import { OTHERS, testNpm } from "./test_npm.ts";

/** Tests that start Kubernetes servers. They run sequentially. */
const SERVERS = "tests/kubernetes";

/** Floods run alone: the sender needs one processor, and the member another to drain its socket. */
function isFlood(file: string): boolean {
  return file.endsWith("flood_test.ts");
}

async function tellAll(): Promise<void> {
  console.log("test:all needs more than Deno and npm for some tests:");
  for (const line of await tellNeeds(REST.flatMap(({ need }) => need ?? []))) console.log(line);
  console.log(
    `  the npm package in other runtimes: run where npm has them\n    needs Node or Bun ${
      OTHERS.join(", ")
    }, fetched by npm`,
  );
  console.log(`and runs\n${REST.map(({ path, why }) => `  ${path}: ${why}`).join("\n")}\n`);
}

/** Builds the binaries up front, because a concurrent build would slow other tests. */
async function prepareKubernetes(): Promise<void> {
  try {
    await ensureBinaries((line) => console.log(`control plane: ${line}`));
    await ensurePrograms((line) => console.log(`cluster: ${line}`));
  } catch (error) {
    if (!(error instanceof UnavailableError)) throw error;
    console.log(`Kubernetes: ${error.message}`);
  }
}

const STEPS: readonly Step[] = [
  {
    name: "long tests",
    async run() {
      const files = (await testFiles()).filter((file) => isRest(file) && !isIn(file, SERVERS) && !isFlood(file));
      return await testFilesInLanes(files);
    },
  },
  {
    name: "floods",
    run: async () => await testFilesInLanes((await testFiles()).filter(isFlood)),
  },
  {
    name: "control plane and kubelets",
    async run() {
      await prepareKubernetes();
      const files = (await testFiles()).filter((file) => isRest(file) && isIn(file, SERVERS));
      return await testFilesInLanes(files);
    },
  },
  { name: "npm package in other Nodes and in Bun", run: () => testNpm({ here: false, others: OTHERS }) },
];

if (import.meta.main) {
  await tellAll();
  Deno.exit(await runSteps(STEPS));
}
