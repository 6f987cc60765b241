/**
 * Installs the packed npm package as a user would, and runs files of `suite/` beside it in Node or Bun.
 *
 * @module
 */

import { assert } from "@std/assert";
import { cpSync } from "node:fs";
import { currentNpm } from "../../../scripts/build_npm.ts";
import { INSTALL, NPM, type Runtime } from "../../../support/base/runtimes.ts";
import { runTestProcess } from "../../../scripts/test/test_process.ts";
import { tested } from "../../../support/base/versions.ts";
import { writeExamples } from "../../examples.ts";
import { installWith } from "../../../support/harness/packages.ts";
import { LOOPBACK_ONLY, mustRun, ROOT } from "../../../support/base/process.ts";
import { missingServer, startPostgres, startRedis } from "../../../support/harness/servers.ts";

/** The packed package. `DEMOCRACY_TARBALL` gives the absolute path of one that is already built, such as dnt's. */
export const TARBALL: string = Deno.env.get("DEMOCRACY_TARBALL") ?? await currentNpm();

/** The files for every runtime. */
const SUITE = [
  "endings.mjs",
  "package.mjs",
  "election.mjs",
  "lifecycle.mjs",
  "update.mjs",
  "http.mjs",
  "cli.mjs",
  "proxy.mjs",
  "manifests.mjs",
  "witness.mjs",
  "readme.mjs",
  "threads.mjs",
  "flags.mjs",
  "examples.mjs",
];

/** A driver for each store. The command prefers the first pair, so each pair has its own project. */
const DRIVERS = [["pg", "ioredis"], ["postgres", "redis"]];

/** The time for one file, in ms. */
const FILE_LIMIT = 280_000;

const END = "reaches its end";
const LAST_TEST = `import { it as lastly } from "node:test";\nlastly("${END}", () => {});\n`;

/** Creates a project without packages, and returns its folder. */
export function emptyProject(folder: string, type = "module"): string {
  Deno.mkdirSync(folder, { recursive: true });
  Deno.writeTextFileSync(`${folder}/package.json`, JSON.stringify({ name: "consumer", private: true, type }));
  return folder;
}

/** Creates a project in which npm installs the package beside `packages`. npm refuses a peer outside our range. */
function installByNpm(folder: string, ...packages: readonly string[]): Promise<void> {
  return mustRun(NPM, [...INSTALL, TARBALL, ...packages], { cwd: emptyProject(folder) });
}

/** Does the same at a fraction of the cost, for tests whose subject is not the install. */
export function installByDeno(folder: string, ...packages: readonly string[]): Promise<void> {
  return installWith(emptyProject(folder), TARBALL, packages);
}

/** Creates a project with the package and a copy of the suite, and returns its folder. It is removed at exit. */
export async function createProject(install = installByNpm, ...packages: readonly string[]): Promise<string> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_npm_" });
  addEventListener("unload", () => Deno.removeSync(folder, { recursive: true }));
  cpSync(`${ROOT}/tests/package/npm/suite`, folder, { recursive: true });
  await Deno.copyFile(`${ROOT}/scripts/image/Dockerfile`, `${folder}/Dockerfile`);
  await writeExamples(`${folder}/examples`);
  await Deno.copyFile(TARBALL, `${folder}/democracy.tgz`);
  await install(folder, ...packages);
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
  POLIS_SOURCE: new URL("../../../mod.ts", import.meta.url).href,
};

/** Registers a test that runs one file of the suite, and has a step for each of its results. */
export function testFile({ name, program, version }: Runtime, folder: string, file: string): void {
  const argsOf = (report: string): string[] =>
    name === "Bun" ? ["test", `--timeout=${FILE_LIMIT}`, "--reporter=junit", `--reporter-outfile=${report}`] : [
      "--test",
      ...["--test-reporter=spec", "--test-reporter-destination=stdout"],
      ...["--test-reporter=junit", `--test-reporter-destination=${report}`],
    ];
  Deno.test(`${name} ${version}: ${file}`, async (t) => {
    await using _stores = file === "witness.mjs" ? await startStores(folder) : undefined;
    // Node reports success for a file that exits early.
    await Deno.writeTextFile(
      `${folder}/${file}`,
      Deno.readTextFileSync(`${ROOT}/tests/package/npm/suite/${file}`) + LAST_TEST,
    );
    const results = await runTestProcess({
      name: file,
      command: (report) => [program, ...argsOf(report), `./${file}`],
      cwd: folder,
      // The image's commands run npm, and `deno bundle` fetches esbuild. Both need the registry.
      env: ["image.mjs", "bundlers.mjs"].includes(file) ? ENVIRONMENT : { ...LOOPBACK_ONLY, ...ENVIRONMENT },
      timeout: FILE_LIMIT,
    });
    for (const { name, outcome } of results) {
      await t.step({
        name,
        ignore: outcome === "skipped",
        fn: () => assert(outcome === "passed", "see the output above"),
      });
    }
    assert(results.length > 1 && results.some(({ name }) => name.endsWith(END)), `${file} should run to its end`);
  });
}

/** Adds subprojects with the optional peer dependencies, and registers the files for every runtime. */
export async function testRuntimes(runtimes: readonly Runtime[], folder: string): Promise<void> {
  for (const models of tested("kubernetes-models")) {
    await installByNpm(`${folder}/operator${models.split("@")[1]}`, models);
  }
  for (const pair of DRIVERS) await installByDeno(`${folder}/with_${pair[0]}`, ...pair);
  for (const runtime of runtimes) for (const file of SUITE) testFile(runtime, folder, file);
}
