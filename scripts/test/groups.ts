/**
 * Decides when a test file runs, and what may run beside it.
 *
 * @module
 */

import { ROOT } from "../../support/base/process.ts";

/** When a file runs. It says so by its suffix, as in `sweep_nightly_test.ts`. */
export type Group = "check" | "quick" | "slow" | "nightly";

/** The places that differ from the rule that a file runs beside any others. */
export const PLACES = {
  /** They only compute: they open no port and wait for no real timer. So they can run at a low priority. */
  background: [
    "tests/api/unfit_members_slow_test.ts",
    "tests/cli/members/harmless_slow_test.ts",
    "tests/core",
    "tests/protocol/changes",
    "tests/protocol/combined",
    "tests/protocol/events/table_slow_test.ts",
    "tests/jobs/admin/admin_slow_test.ts",
    "tests/jobs/chaos_slow_test.ts",
    "tests/jobs/ledger",
    "tests/jobs/obstacles_slow_test.ts",
    "tests/jobs/store_cost_slow_test.ts",
    "tests/jobs/store_faults_slow_test.ts",
    "tests/protocol/kernel",
    "tests/protocol/model",
    "tests/protocol/promises",
    "tests/protocol/simulation",
    "tests/protocol/sweeps",
    "tests/wire",
    "tests/protocol/witness/outage_slow_test.ts",
    "tests/protocol/witness/reads_slow_test.ts",
    "tests/protocol/witness/scenes_slow_test.ts",
    "tests/protocol/witness/unreachable_slow_test.ts",
  ],
  /** The files of each take turns. */
  serial: ["tests/kubernetes/control_plane", "tests/system/netns"],
  /** They need two processors at times, and have only the background beside them. */
  heavy: [
    "tests/package/docs/benchmarks_nightly_test.ts",
    "tests/package/releases/stored_slow_test.ts",
    "tests/kubernetes/cluster",
    "tests/kubernetes/migration",
    "tests/scripts/environment_nightly_test.ts",
    "tests/system/netns/netns_nightly_test.ts",
    "tests/system/netns/netns_slow_test.ts",
    "tests/witness/every_store/mongodb_slow_test.ts",
  ],
  /** Nothing runs beside a flood: the sender needs one processor, and the member another to drain its socket. */
  alone: ["tests/system/end_to_end/flood_nightly_test.ts", "tests/system/end_to_end/flood_slow_test.ts"],
  /** They may first build Kubernetes, which takes 10 to 20 minutes on two cores. */
  building: ["tests/kubernetes/cluster", "tests/kubernetes/control_plane"],
} as const;

/** The parts of the tests, which CI runs on a machine each. The part "rest" has all other folders. */
export const PARTS = {
  package: ["tests/package", "tests/scripts"],
  systems: ["tests/cli", "tests/kubernetes", "tests/sidecar", "tests/system"],
  rest: [],
} as const;

/** Returns the name of the part that runs a file. */
export function partOf(file: string): string {
  return Object.entries(PARTS).find(([, folders]) => folders.some((folder) => isIn(file, folder)))?.[0] ?? "rest";
}

/** Whether `path` is that file, or in that folder. */
export function isIn(path: string, place: string): boolean {
  return path === place || path.startsWith(`${place}/`);
}

/** Returns the entry of a list that covers the file, if any. */
export function placeOf(file: string, list: keyof typeof PLACES): string | undefined {
  return PLACES[list].find((place) => isIn(file, place));
}

/** Returns when a test file runs. */
export function groupOf(file: string): Group {
  return (["check", "slow", "nightly"] as const).find((group) => file.endsWith(`_${group}_test.ts`)) ?? "quick";
}

/** The files in these folders, relative to the root and sorted. */
export function filesIn(...folders: readonly string[]): string[] {
  return folders.flatMap((folder) =>
    [...Deno.readDirSync(`${ROOT}/${folder}`)].flatMap(({ name, isDirectory }) =>
      isDirectory ? filesIn(`${folder}/${name}`) : `${folder}/${name}`
    )
  ).sort();
}

/** The TypeScript modules in these folders. */
export function modulesIn(...folders: readonly string[]): string[] {
  return filesIn(...folders).filter((path) => path.endsWith(".ts"));
}

/** All test files. */
export function testFiles(): string[] {
  return filesIn("tests").filter((path) => path.endsWith("_test.ts"));
}
