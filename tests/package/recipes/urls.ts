/**
 * `postgres(url)` and `redis(url)` of the packed package over TLS.
 *
 * @module
 */

import { assert, assertMatch } from "@std/assert";
import { capture, LOOPBACK_ONLY } from "../../../support/base/process.ts";
import { freePort, missingServer } from "../../../support/harness/servers.ts";
import { oldest } from "../../../support/base/versions.ts";
import { inFullRun } from "../../../support/base/full_run.ts";
import { readExample } from "../../examples.ts";
import { temporaryFolder } from "../../repository_copy.ts";
import { startTlsPostgres, startTlsRedis } from "../../../support/harness/tls_servers.ts";
import { Project } from "./project.ts";
import { skipIf } from "../../tools.ts";

const DRIVERS = ["pg", "postgres", ...inFullRun(`oldest-postgres@npm:${oldest("postgres")}`), "ioredis", "redis"];
const TOOLS = { esbuild: ["esbuild"], webpack: ["webpack"], next: ["next", "react", "react-dom"] };

const BUNDLERS = {
  esbuild: (path) =>
    `require("esbuild").buildSync({ entryPoints: ["main.mjs"], bundle: true, platform: "node",
      outfile: "${path}/main.cjs" })`,
  webpack: (path) =>
    `require("webpack")({ entry: "./main.mjs", target: "node", mode: "none",
      output: { path: "${path}", filename: "main.cjs" } }, (error, stats) => process.exitCode = +stats.hasErrors())`,
};

/** Leads and runs a job. The job's store has no member, so nothing closes its connection. */
function programOf(url, driver) {
  const adapter = url.startsWith("redis") ? "redis" : "postgres";
  return `import { Democracy } from "@polis/democracy";
    import { runOnce } from "@polis/democracy/jobs";
    import { ${adapter} } from "@polis/democracy/witness";
    ${driver === undefined ? "const driver = undefined" : `import driver from "${driver}"`};
    const open = () => ${adapter}("${url}", { proofs: false, driver });
    export async function run() {
      const cluster = crypto.randomUUID();
      const member = new Democracy({ cluster, source: "127.0.0.1:0", patient: false, witness: open() });
      await member.ready;
      await runOnce(member, "job", () => console.log("the job ran"), { store: open() });
      await member.close();
    }`;
}

/** An idle connection that held the process would close by itself only after this limit. */
async function outputOf(cwd, [program, ...args]) {
  const { stdout, stderr, timedOut } = await capture(program, args, { cwd, env: LOOPBACK_ONLY, timeout: 45_000 });
  assert(!timedOut, `it should end by itself:\n${stdout}${stderr}`);
  return stdout + stderr;
}

async function holdBundles(name, project, elsewhere, postgres) {
  const cases = [
    [`${project.folder}/${name}`, undefined, /the job ran/u],
    [`${elsewhere.cwd}/${name}`, undefined, /WitnessError: .*"npm install pg".*\{ driver \}/u],
    [`${elsewhere.cwd}/${name}`, "pg", /the job ran/u],
  ];
  for (const [path, driver, expected] of cases) {
    project.write("run.mjs", programOf(postgres, driver));
    await project.node("--input-type=commonjs", "--eval", BUNDLERS[name](path));
    assertMatch(await outputOf(path, ["node", "main.cjs"]), expected);
  }
}

async function holdNext(project, elsewhere, postgres) {
  project.write("run.mjs", programOf(postgres, "pg"));
  const register = 'if (process.env.NEXT_RUNTIME === "nodejs") await (await import("./run.mjs")).run();';
  project.write("instrumentation.js", `export async function register() { ${register} }`);
  project.write("app/route.js", "export const GET = () => new Response();");
  project.write("next.config.mjs", readExample("next/next.config.mjs"));
  await project.node("node_modules/next/dist/bin/next", "build");
  await Deno.rename(`${project.folder}/.next/standalone`, `${elsewhere.cwd}/next`);
  project.start(["node", `${elsewhere.cwd}/next/server.js`], { HOSTNAME: "127.0.0.1", PORT: `${await freePort()}` });
  await project.until("the job has run", () => project.output.includes("the job ran"));
}

/** Registers a test of each driver under these commands, and of the builds of these tools. */
export async function testUrls(runtimes: readonly string[][], tools: readonly (keyof typeof TOOLS)[]): Promise<void> {
  Deno.test(skipIf(await missingServer("postgres", "redis"), "a store's URL"), async ({ step }) => {
    using elsewhere = temporaryFolder();
    await using project = new Project();
    await using server = await startTlsPostgres();
    const port = await freePort();
    await using _redis = await startTlsRedis(elsewhere.cwd, port);
    const postgres = `${server.url}?sslmode=verify-full&sslrootcert=${server.folder}/server.crt`;
    const redis = `rediss://127.0.0.1:${port}?sslrootcert=${elsewhere.cwd}/server.crt`;
    await project.install([...DRIVERS, ...tools.flatMap((name) => TOOLS[name])]);
    project.write("main.mjs", 'import { run } from "./run.mjs"; run().catch((error) => console.log(String(error)));');

    const older = inFullRun([postgres, "oldest-postgres"]);
    const uses = [[postgres], [postgres, "postgres"], ...older, [redis], [redis, "redis"]];
    for (const runtime of runtimes) {
      for (const [url, driver] of uses) {
        await step(
          `${runtime[0].split("/").at(-1)} with ${driver ?? `the installed driver of ${url.split(":")[0]}`}`,
          async () => {
            project.write("run.mjs", programOf(url, driver));
            assertMatch(await outputOf(project.folder, [...runtime, "main.mjs"]), /the job ran/u);
          },
        );
      }
    }

    for (const name of tools.filter((each) => each in BUNDLERS)) {
      const hold = () => holdBundles(name, project, elsewhere, postgres);
      await step(`${name} needs node_modules or the option driver, and says so`, hold);
    }
    if (tools.includes("next")) {
      await step("a standalone build of Next.js with the option driver", () => holdNext(project, elsewhere, postgres));
    }
  });
}
