/**
 * Decides which command runs a test file, and what may run beside it.
 *
 * @module
 */

import { ROOT } from "../../tests/support/harness/process.ts";
import { CLUSTER, CONTROL_PLANE, NAMESPACES, type Need } from "./needs.ts";
import { TIME_LIMITS, type TimeLimits } from "./watched.ts";

/** A file or folder of tests that only `deno task test:all` runs. */
interface Rest {
  readonly path: string;
  /** Why it does not run for every change. */
  readonly why: string;
  readonly need?: Need;
  /** Whether `test:all --ci` omits it, to keep `.ci/run` within 25 minutes. */
  readonly isNightly?: true;
  /** Longer time limits, if needed. */
  readonly limits?: TimeLimits;
}

/** A manual run may first build a program, which takes 10 to 20 minutes on two idle cores. */
const BUILDING: TimeLimits = { test: 3_600_000, start: 3_600_000 };

/**
 * Tests that are too slow for `deno task test`, but run on every system. `test --slow`, `ok` and `test:all` run them.
 * An entry in {@linkcode REST} takes precedence.
 */
export const SLOW: readonly string[] = [
  "tests/api/unfit_members_slow_test.ts",
  "tests/cli/exec_cluster_slow_test.ts",
  "tests/cli/job_limits_slow_test.ts",
  "tests/cli/job_slow_test.ts",
  "tests/cli/local_witness_slow_test.ts",
  "tests/cli/program_slow_test.ts",
  "tests/cli/store_witness_slow_test.ts",
  "tests/end_to_end/endings_slow_test.ts",
  "tests/end_to_end/jobs_slow_test.ts",
  "tests/end_to_end/messages_slow_test.ts",
  "tests/end_to_end/readme_slow_test.ts",
  "tests/end_to_end/strangers_slow_test.ts",
  "tests/jobs/admin_slow_test.ts",
  "tests/jobs/obstacles_slow_test.ts",
  "tests/jobs/store_cost_slow_test.ts",
  "tests/jobs/store_faults_slow_test.ts",
  "tests/kubernetes/job_tokens_slow_test.ts",
  "tests/local/processes_slow_test.ts",
  "tests/local/store_processes_slow_test.ts",
  "tests/metrics/promtool_slow_test.ts",
  "tests/model/model_slow_test.ts",
  "tests/omissions_check_test.ts",
  "tests/promises/liveness_slow_test.ts",
  "tests/registry/",
  "tests/scripts/demo_slow_test.ts",
  "tests/scripts/test_runner_slow_test.ts",
  "tests/sidecar/haproxy_slow_test.ts",
  "tests/simulation/explore_slow_test.ts",
  "tests/simulation/jobs/sweep_slow_test.ts",
  "tests/simulation/sweep_slow_test.ts",
  "tests/simulation/witness/sweep_slow_test.ts",
  "tests/stores/",
  "tests/sweeps/",
  "tests/ui/browser/",
  "tests/wire/fuzz_slow_test.ts",
  "tests/witness/outage_slow_test.ts",
  "tests/witness/reads_slow_test.ts",
  "tests/witness/scenes_slow_test.ts",
  "tests/witness/unreachable_slow_test.ts",
];

/** The tests that only `deno task test:all` runs. */
export const REST: readonly Rest[] = [
  { path: "tests/simulation/mutants_nightly_test.ts", why: "runs seeds and walks for each planted bug" },
  {
    path: "tests/simulation/mutants_by_tests_nightly_test.ts",
    why: "runs tests for each planted bug that seeds do not find",
  },
  {
    path: "tests/simulation/disks_nightly_test.ts",
    why: "seeds and walks in which members have disks",
    isNightly: true,
  },
  { path: "tests/simulation/witness/mutants_nightly_test.ts", why: "a process for each weakened rule of the witness" },
  {
    path: "tests/simulation/witness/sweep_nightly_test.ts",
    why: "a thousand more runs with a witness",
    isNightly: true,
  },
  { path: "tests/simulation/jobs/mutants_nightly_test.ts", why: "a process for each weakened rule of the jobs" },
  { path: "tests/simulation/jobs/sweep_nightly_test.ts", why: "400 more seeds with jobs", isNightly: true },
  { path: "tests/model/model_nightly_test.ts", why: "more runs of the models, and every weakening", isNightly: true },
  { path: "tests/sweeps/liveness_test.ts", why: "hundreds of topologies of one-way cuts", isNightly: true },
  { path: "tests/sweeps/named_scale_nightly_test.ts", why: "ten thousand elections", isNightly: true },
  { path: "tests/sweeps/shard_scale_nightly_test.ts", why: "ten thousand shards", isNightly: true },
  { path: "tests/simulation/sweep_nightly_test.ts", why: "800 more seeds", isNightly: true },
  { path: "tests/simulation/scale_targets_nightly_test.ts", why: "clusters of 100 members", isNightly: true },
  { path: "tests/simulation/scale_nightly_test.ts", why: "clusters of 100 members", isNightly: true },
  { path: "tests/simulation/congestion_nightly_test.ts", why: "overloaded clusters of 100 members", isNightly: true },
  { path: "tests/end_to_end/flood_slow_test.ts", why: "a flood of forged datagrams, which takes a processor" },
  {
    path: "tests/docs/benchmarks_nightly_test.ts",
    why: "a smoke run of each documented benchmark",
    limits: BUILDING,
    isNightly: true,
  },
  { path: "tests/docs/tasks_nightly_test.ts", why: "runs the documented tasks", isNightly: true },
  {
    path: "tests/install_slow_test.ts",
    why: "builds the package twice, and installs it in four ways",
    isNightly: true,
  },
  { path: "tests/releases", why: "builds each earlier release, and holds the package against it" },
  {
    path: "tests/end_to_end/flood_nightly_test.ts",
    why: "half a minute of forged datagrams, six times",
    isNightly: true,
  },
  { path: "tests/end_to_end/fuzz_nightly_test.ts", why: "400 000 datagrams over real sockets", isNightly: true },
  { path: "tests/scripts/bench_peers_nightly_test.ts", why: "processes that are killed and stopped", isNightly: true },
  { path: "tests/netns", why: "two minutes of real faults", need: NAMESPACES },
  { path: "tests/netns/stores_nightly_test.ts", why: "more faults of Postgres and Redis", isNightly: true },
  { path: "tests/local/runtimes_slow_test.ts", why: "local() in Deno and Bun, and under PM2", isNightly: true },
  {
    path: "tests/jobs/chaos_slow_test.ts",
    why: "a thousand firings under faults, beside the seeds with jobs",
    isNightly: true,
  },
  { path: "tests/cli/job_faults_slow_test.ts", why: "a minute of commands that fail or are stopped", isNightly: true },
  { path: "tests/end_to_end/jobs_nightly_test.ts", why: "a hundred firings among real processes", isNightly: true },
  { path: "tests/nestjs/installed_slow_test.ts", why: "installs NestJS 11 and 12", isNightly: true },
  { path: "tests/recipes", why: "installs Next.js, Bun, Prisma and others", isNightly: true },
  { path: "tests/stores/tls_test.ts", why: "a hundred handshakes with servers that demand TLS" },
  { path: "tests/stores/every_store_test.ts", why: "one suite on the real server of each store", isNightly: true },
  { path: "tests/stores/mysql_setups_test.ts", why: "clusters of MySQL and MariaDB, TLS and ORMs", isNightly: true },
  { path: "tests/stores/mongodb_setups_test.ts", why: "faults of a replica set, and each driver", isNightly: true },
  { path: "tests/stores/s3_setups_test.ts", why: "other versions of the SDK, and bursts of calls", isNightly: true },
  { path: "tests/stores/deno_kv_setups_test.ts", why: "Deno KV among processes, and in Node", isNightly: true },
  { path: "tests/stores/types_test.ts", why: "the types of each version of the clients", isNightly: true },
  {
    path: "tests/kubernetes/control_plane",
    why: "a real API server, which may have to be built first",
    need: CONTROL_PLANE,
    limits: BUILDING,
  },
  { path: "tests/kubernetes/control_plane/jobs_lease_test.ts", why: "200 jobs in one Lease", isNightly: true },
  { path: "tests/kubernetes/control_plane/members_test.ts", why: "pods that wait for leases", isNightly: true },
  {
    path: "tests/kubernetes/cluster",
    why: "minutes of scenes on kubelets, each with its own containerd",
    need: CLUSTER,
    limits: BUILDING,
  },
];

/**
 * Files whose members run in real time, in their own threads and processes. They tolerate a busy machine but would slow
 * each other down.
 */
export const TIMED: readonly string[] = [
  "tests/cli/",
  "tests/api/democracy_test.ts",
  "tests/end_to_end/",
  "tests/api/fencing_test.ts",
  "tests/ipc/",
  "tests/kubernetes/cluster/",
  "tests/kubernetes/control_plane/",
  "tests/kubernetes/secret_file_test.ts",
  "tests/base/logger_test.ts",
  "tests/local/",
  "tests/metrics/",
  "tests/netns/",
  "tests/npm/",
  "tests/docs/benchmarks_nightly_test.ts",
  "tests/docs/tasks_nightly_test.ts",
  "tests/releases/",
  "tests/scripts/bench_peers_nightly_test.ts",
  "tests/scripts/demo_slow_test.ts",
  "tests/sidecar/",
  "tests/stores/",
  "tests/api/spread_test.ts",
  "tests/ui/browser/",
  "tests/ui/command_test.ts",
  "tests/ui/handler_test.ts",
  "tests/ui/member_page_test.ts",
  "tests/api/update_test.ts",
  "tests/worker/",
];

/**
 * Files that only compute: they open no port and wait for no real timer. They can run at a low priority beside any
 * other file.
 */
export const CPU_BOUND: readonly string[] = [
  "tests/core/",
  "tests/jobs/store_cost_slow_test.ts",
  "tests/kernel/",
  "tests/model/",
  "tests/omissions_check_test.ts",
  "tests/promises/",
  "tests/simulation/",
  "tests/sweeps/",
  "tests/wire/",
  "tests/witness/outage_slow_test.ts",
];

/** What the type checker reads. Of the tests, it reads only those that test a type. */
export const TYPED: readonly string[] = ["mod.ts", "src", "scripts", "tests/support", "tests/wire/fields_test.ts"];

/** The slowest files start first, so that all lanes finish together. */
export const FIRST_FILES: readonly string[] = [
  "tests/releases/",
  "tests/netns/",
  "tests/stores/every_store_test.ts",
  "tests/kubernetes/control_plane/",
  "tests/ui/browser/",
  "tests/local/",
  "tests/end_to_end/",
  "tests/cli/",
  "tests/simulation/mutants_by_tests_nightly_test.ts",
  "tests/simulation/mutants_nightly_test.ts",
  "tests/simulation/sweep_slow_test.ts",
  "tests/simulation/",
  "tests/registry/",
  "tests/sweeps/",
  "tests/wire/",
];

/** Whether `path` is that file, or in that folder. */
export function isIn(path: string, place: string): boolean {
  return path === place || path.startsWith(place.endsWith("/") ? place : `${place}/`);
}

/** The TypeScript modules in these folders, relative to the root. */
export async function* modulesIn(...folders: readonly string[]): AsyncGenerator<string> {
  for (const folder of folders) {
    for await (const { name, isDirectory } of Deno.readDir(`${ROOT}/${folder}`)) {
      if (isDirectory) yield* modulesIn(`${folder}/${name}`);
      else if (name.endsWith(".ts")) yield `${folder}/${name}`;
    }
  }
}

/** Returns all test files, relative to the root, in the preferred start order. */
export async function testFiles(): Promise<string[]> {
  const rank = (path: string): number => {
    const found = FIRST_FILES.findIndex((place) => isIn(path, place));
    return found === -1 ? FIRST_FILES.length : found;
  };
  const files = (await Array.fromAsync(modulesIn("tests"))).filter((path) => path.endsWith("_test.ts")).sort();
  return files.sort((one, other) => rank(one) - rank(other));
}

/** Whether plain `deno task test` runs a file. */
export function isQuick(path: string): boolean {
  return !isRest(path) && !SLOW.some((place) => isIn(path, place));
}

/** Whether only `deno task test:all` runs a file. */
export function isRest(path: string): boolean {
  return REST.some((rest) => isIn(path, rest.path));
}

/** Whether a file runs only in a full `deno task test:all`. */
export function isNightly(path: string): boolean {
  return REST.some((rest) => rest.isNightly && isIn(path, rest.path));
}

/** Returns the time limits for a run of these files and folders. */
export function limitsFor(places: readonly string[]): TimeLimits {
  const longer = REST.find(({ path, limits }) =>
    limits !== undefined && places.some((place) => isIn(place, path) || isIn(path, place))
  );
  return longer?.limits ?? TIME_LIMITS;
}

/** Names what a file needs of the machine, such as network namespaces. Files with the same need take turns. */
export function resourceOf(path: string): string | undefined {
  return REST.find((rest) => rest.need !== undefined && isIn(path, rest.path))?.need?.tests;
}

/** Whether a file's tests only compute. */
export function isCpuBound(path: string): boolean {
  return CPU_BOUND.some((place) => isIn(path, place));
}

/** Whether a file's tests run in real time. */
export function isTimed(path: string): boolean {
  return TIMED.some((place) => isIn(path, place));
}
