/**
 * `deno task test:npm`: packs the npm package and installs it as a user would. It then runs the Node suite in the local
 * Node, in other versions from npm's `node` package, and in Bun. Arguments select runtimes: `deno task test:npm 22
 * bun`, or `here`.
 *
 * @module
 */

import { buildNpm, OUTPUT } from "./build_npm.ts";
import { writeExamples } from "../tests/examples.ts";
import { capture, print, ROOT, type RunOptions, show } from "../tests/support/harness/process.ts";
import { missingServer, startPostgres, startRedis } from "../tests/support/harness/servers.ts";
import { INLINED, rangesOf, readConfig } from "./npm/manifest.ts";
import { lintPackage } from "./npm/lint.ts";
import { INSTALL, NPM, type Runtime, runtimes, type WantedRuntimes } from "./npm/runtimes.ts";
import { closingLine, sum, type Tally, tallyOfJUnit, tallyOfTap, withExit } from "./tally.ts";
import { LiveReport } from "./test/live_report.ts";
import { runJobs } from "./test/pool.ts";
import { brokenRun, placeIn, type TestRun, watch } from "./test/watched.ts";

/** Additional runtimes, by npm version or tag. */
export const OTHERS: readonly string[] = ["22", "24", "latest", "bun"];

/** The tests for every runtime. They mostly wait, so two files run at a time. */
const SUITE = [
  "endings.mjs",
  "package.mjs",
  "election.mjs",
  "lifecycle.mjs",
  "update.mjs",
  "cli.mjs",
  "proxy.mjs",
  "manifests.mjs",
  "witness.mjs",
  "readme.mjs",
  "threads.mjs",
  "examples.mjs",
];

/** Like {@linkcode SUITE}, but independent of the runtime. */
const SUITE_ONCE = ["endings_deno.mjs"];

/** Tests that keep the processors busy and do not depend on the runtime. They run once, and alone. */
const ONCE = ["types.mjs", "commonjs.mjs", "image.mjs"];
const JEST = ["jest@30", "jest29@npm:jest@29", "kubernetes-models@4"];

/** A driver for each store. The command prefers the first pair, so each pair has its own project. */
const DRIVERS = [["pg", "ioredis"], ["postgres", "redis"]];

/** Tests with bundlers and third-party packages. They take minutes, so they do not run for every change. */
const LONG = ["bundlers.mjs", "third_party.mjs"];
const THIRD_PARTY = ["vitest@^4", "bullmq@^6", "ioredis@^5"];
const BUNDLERS = ["esbuild@^0.28", "rollup@^4", "@rollup/plugin-node-resolve@^16", "vite@^7", "webpack@^5", "bun@1"];

/** Timeouts in ms: per test (Node treats a file as one), and per file for runtimes that report no progress. */
const TEST_LIMIT = 240_000;
const FILE_LIMIT = 600_000;

/**
 * Installs the bundlers and the dependencies needed to bundle the sources. A bundler that cannot be installed fails its
 * tests.
 */
async function installBundlers(tarball: string, folder: string): Promise<void> {
  const inlined = Object.entries(rangesOf(await readConfig(), INLINED)).map(([name, range]) => `${name}@${range}`);
  await installInto(folder, [tarball, ...BUNDLERS, ...inlined]);
  // npm may refuse to run the script that fetches the executable.
  await capture("node", ["install.js"], { cwd: `${folder}/node_modules/bun` });
}

async function installInto(folder: string, packages: readonly string[], type = "module"): Promise<void> {
  await Deno.mkdir(folder, { recursive: true });
  const text = JSON.stringify({ name: "consumer", private: true, type });
  await Deno.writeTextFile(`${folder}/package.json`, text);
  if (!await show(NPM, [...INSTALL, ...packages], { cwd: folder })) {
    throw new Error(`Cannot test the npm package: npm could not install ${packages.join(", ")}`);
  }
}

/**
 * Creates a project with the installed tarball and a copy of the suite. Its subprojects also have the optional peer
 * dependencies.
 */
async function consumer(tarball: string): Promise<string> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_npm_" });
  const suite = `${ROOT}/tests/npm/suite`;
  for await (const { name } of Deno.readDir(suite)) await Deno.copyFile(`${suite}/${name}`, `${folder}/${name}`);
  await Deno.copyFile(`${ROOT}/scripts/image/Dockerfile`, `${folder}/Dockerfile`);
  await writeExamples(`${folder}/examples`);
  await Deno.copyFile(tarball, `${folder}/democracy.tgz`);
  await Promise.all([
    installInto(folder, [tarball, "typescript@^5", "@types/node@^20"]),
    ...[4, 5].map((major) => installInto(`${folder}/operator${major}`, [tarball, `kubernetes-models@${major}`])),
    ...DRIVERS.map((pair) => installInto(`${folder}/with_${pair[0]}`, [tarball, ...pair])),
  ]);
  return folder;
}

/** Starts the servers for `witness.mjs`, and tells it their URLs, or why one is missing. */
async function startStores(folder: string): Promise<AsyncDisposable> {
  await using servers = new AsyncDisposableStack();
  const stores: Record<string, object> = {};
  for (const [kind, start] of [["postgres", startPostgres], ["redis", startRedis]] as const) {
    const skip = await missingServer(kind);
    stores[kind] = skip === undefined ? { url: servers.use(await start()).url } : { skip };
  }
  await Deno.writeTextFile(`${folder}/stores.json`, JSON.stringify(stores));
  return servers.move();
}

/** Source locations for tests that combine the package with the sources. */
const ENVIRONMENT = {
  POLIS_DENO: Deno.execPath(),
  POLIS_CONFIG: `${ROOT}/deno.json`,
  POLIS_SOURCE: new URL("../mod.ts", import.meta.url).href,
};

/** Reads the TAP report, which is truncated or missing if Node crashed. */
async function readReport(path: string, live: LiveReport, { success, code }: Deno.CommandStatus): Promise<TestRun> {
  const report = await Deno.readTextFile(path).catch(() => "");
  if (!/^# pass \d+$/m.test(report)) {
    return brokenRun(live, `${placeIn(live)}: Node ended with ${code}, without a report`);
  }
  return { tally: withExit(tallyOfTap(report), success), failures: live.failures };
}

/** One test file in one runtime. */
interface FileRun {
  readonly program: string;
  readonly file: string;
  /** The path for the runtime's report. */
  readonly report: string;
  readonly options: RunOptions;
}

/** Runs a file in Node. Output is buffered because files run concurrently. */
async function runInNode({ program, file, report, options }: FileRun): Promise<TestRun> {
  const reporters = ["./reporter.mjs", "stdout", "tap", report].map((value, index) =>
    `--test-reporter${index % 2 === 0 ? "" : "-destination"}=${value}`
  );
  const args = ["--test", `--test-timeout=${TEST_LIMIT}`, ...reporters, file];
  const live = new LiveReport();
  let text = "";
  const { status, hung } = await watch([program, args, options], live, { write: (part) => text += part });
  print(text);
  return hung === undefined ? await readReport(report, live, status) : brokenRun(live, hung);
}

/** Runs a file with Bun's own test runner. */
async function runInBun({ program, file, report, options }: FileRun): Promise<TestRun> {
  const args = ["test", "--timeout", String(TEST_LIMIT), "--reporter=junit", `--reporter-outfile=${report}`];
  const { ok, stdout, stderr } = await capture(program, [...args, `./${file}`], { ...options, timeout: FILE_LIMIT });
  print(stdout + stderr);
  const tally = withExit(tallyOfJUnit(await Deno.readTextFile(report).catch(() => "")), ok);
  return { tally, failures: ok ? [] : [file] };
}

function runFiles(runtime: Runtime, folder: string, files: readonly string[], lanes: number): Promise<TestRun[]> {
  const { name, program, version } = runtime;
  const jobs = files.map((file) => ({
    name: file,
    timed: true,
    run(lane: number): Promise<TestRun> {
      const options = { cwd: folder, env: { ...ENVIRONMENT, POLIS_LANE: `${lane}/${lanes}` } };
      const report = `${folder}/${file}-${version}.report`;
      return (name === "Bun" ? runInBun : runInNode)({ program, file, report, options });
    },
  }));
  return runJobs(jobs, { all: lanes, timed: lanes });
}

/** The files for one runtime, by how they run. */
interface Files {
  readonly paired: readonly string[];
  readonly alone: readonly string[];
}

async function runSuite(runtime: Runtime, folder: string, { paired, alone }: Files): Promise<Tally> {
  const title = `${runtime.name} ${runtime.version}`;
  console.log(`test:npm: ${title}`);
  const runs = [...await runFiles(runtime, folder, paired, 2), ...await runFiles(runtime, folder, alone, 1)];
  const tally = sum(runs.map((run) => run.tally));
  const failures = runs.flatMap((run) => run.failures);
  for (const failure of failures) console.log(`test:npm: ${title}: FAILED: ${failure}`);
  console.log(`test:npm: ${title}: ${closingLine(tally)}`);
  return tally;
}

/** Installs and tests the package, showing all output. It packs the package first unless `packed` names a tarball. */
export async function testNpm(wanted: WantedRuntimes, packed?: string): Promise<Tally> {
  const tarball = packed ?? await buildNpm();
  const folder = await consumer(tarball);
  try {
    await using _stores = await startStores(folder);
    const tallies: Tally[] = [];
    if (wanted.here) {
      const withJest = installInto(`${folder}/commonjs`, [tarball, ...JEST], "commonjs");
      tallies.push((await Promise.all([lintPackage(tarball), withJest]))[0]);
    }
    const long = wanted.others.length > 0 ? LONG : [];
    if (long.length > 0) {
      await Promise.all([
        installBundlers(tarball, `${folder}/bundlers`),
        installInto(`${folder}/examples`, THIRD_PARTY),
      ]);
    }
    let files: Files = wanted.here
      ? { paired: [...SUITE_ONCE, ...SUITE], alone: [...ONCE, ...long] }
      : { paired: SUITE, alone: long };
    const before = tallies.length;
    for await (const runtime of runtimes(wanted, OUTPUT)) {
      tallies.push(await runSuite(runtime, folder, files));
      files = { paired: SUITE, alone: [] };
    }
    return tallies.length === before ? { passed: 0, failed: 1 } : sum(tallies);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

if (import.meta.main) {
  const tally = await testNpm({
    here: true,
    others: Deno.args.length === 0 ? OTHERS : Deno.args.filter((each) => each !== "here"),
  });
  console.log(closingLine(tally));
  Deno.exit(tally.failed === 0 ? 0 : 1);
}
