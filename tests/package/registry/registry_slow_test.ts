import { readdirSync } from "node:fs";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { capture } from "../../../support/base/process.ts";
import { packingDeno } from "../../../support/base/runtimes.ts";
import { jsrFiles, stageJsr } from "../../../scripts/release/jsr.ts";
import config from "../../../deno.json" with { type: "json" };
import { commandsLike } from "../../../support/harness/doc_pages.ts";
import { ifFull } from "../../../support/base/full_run.ts";
import { toolTest } from "../../tools.ts";
import { publishByHand, TERMINAL } from "./by_hand.ts";
import { type Registry, startRegistry } from "./registry.ts";
import { STEADY } from "../../../support/harness/members.ts";
import { sendSignal } from "../../../support/base/signals.ts";

const { name, version } = JSON.parse(await Deno.readTextFile(new URL("../../../deno.json", import.meta.url)));

const RUN = ["run", "--quiet", "--no-prompt", "--allow-net"];

const LIMIT = 120_000;

/** All that `deno add` fetches from npm. What the npm package leaves optional does not belong here. */
const PACKAGES = [
  "@bomb.sh/tab",
  "@exodus/bytes",
  "@hono/node-server",
  "@logtape/logtape",
  "@opentelemetry/api",
  "commander",
  "croner",
  "devalue",
  "hono",
  "strip-json-comments",
  "yaml",
];

/** Returns a new user's program: a cluster of one that leads, closes, and exits on its own. */
function program(specifier: string): string {
  return `
    import { Democracy } from "${specifier}";
    const isolation = Deno.args[0] === "none" ? "none" : "worker";
    const steady = ${JSON.stringify(STEADY)} as const;
    const democracy = new Democracy({ ...steady, source: "127.0.0.1:0", peers: [], broadcast: false, isolation });
    const elected = new Promise<{ token: number }>((done) => democracy.once("elected", done));
    await democracy.ready;
    const { token } = await elected;
    console.log("elected", democracy.isLeader(), democracy.token === token);
    await democracy.close();
    console.log("closed", democracy.isLeader());
  `;
}

interface Stranger extends AsyncDisposable {
  /** Runs Deno with `args` followed by `program`, which is a script and its arguments. The default is `main.ts`. */
  deno(
    args: string[],
    env?: Record<string, string>,
    program?: string[],
  ): Promise<{ code: number; stdout: string; stderr: string }>;
  /** The npm packages that Deno has fetched. */
  packages(): string[];
  /** The stores' drivers among them. */
  drivers(): string[];
}

/** A program that declares both kinds of job. */
const JOBS = `
  import { runOnce, schedule } from "jsr:${name}/jobs";
  import { FakeDemocracy } from "jsr:${name}/testing";
  await using democracy = new FakeDemocracy();
  await runOnce(democracy, "migration", ({ attempt }) => console.log("attempt", attempt));
  schedule(democracy, "report", "0 3 * * *", ({ at }) => console.log("hour", at.getUTCHours()));
  await democracy.advance(86_400_000);
`;

/** Creates a directory outside this repository with a program and an empty module cache. */
async function stranger(specifier: string): Promise<Stranger> {
  const folder = await Deno.makeTempDir({ prefix: "democracy_stranger_" });
  await Deno.writeTextFile(`${folder}/main.ts`, program(specifier));
  await Deno.writeTextFile(`${folder}/jobs.ts`, JOBS);
  await Deno.writeTextFile(
    `${folder}/deno.json`,
    JSON.stringify({ minimumDependencyAge: config.minimumDependencyAge }),
  );
  const packages = () =>
    readdirSync(`${folder}/cache/npm`, { recursive: true, encoding: "utf8" })
      .flatMap((path) => /^[^/]+\/((?:@[^/]+\/)?[^/]+)\/\d+\.\d+\.\d+$/u.exec(path.replaceAll("\\", "/"))?.[1] ?? [])
      .sort();
  return {
    async deno(args, env = {}, program = ["main.ts"]) {
      const child = new Deno.Command(Deno.execPath(), {
        args: [...args, "--no-lock", ...program],
        cwd: folder,
        env: { ...env, DENO_DIR: `${folder}/cache`, NO_COLOR: "1" },
        stdin: "null",
        stdout: "piped",
        stderr: "piped",
      }).spawn();
      const timer = setTimeout(() => sendSignal(child, "SIGKILL"), LIMIT);
      const { code, stdout, stderr } = await child.output();
      clearTimeout(timer);
      const text = new TextDecoder();
      return { code, stdout: text.decode(stdout), stderr: text.decode(stderr) };
    },
    packages,
    drivers: () => packages().filter((each) => /^(@aws-sdk.*|ioredis|mongodb|mysql2|pg|postgres|redis)$/u.test(each)),
    [Symbol.asyncDispose]: () => Deno.remove(folder, { recursive: true }),
  };
}

function assertLed({ code, stdout, stderr }: { code: number; stdout: string; stderr: string }): void {
  assertEquals(stdout, "elected true true\nclosed false\n", stderr);
  assertEquals(code, 0, stderr);
}

function assertServedWorker(registry: Registry): void {
  assertStringIncludes(registry.asked.join("\n"), `/${name}/${version}/src/worker/main.ts`);
}

Deno.test("registry: the documented deno add installs the package, which runs with --allow-net alone, and again offline", async () => {
  const registry = await startRegistry();
  await using outsider = await stranger(name);
  const [add] = await commandsLike(/^deno add jsr:@polis\/democracy$/u);
  const env = { JSR_URL: registry.url };
  {
    await using _serving = registry;
    const added = await outsider.deno(add!.split(" ").slice(1), env, []);
    assertEquals(added.code, 0, `"${add}" should succeed: ${added.stderr}`);
    assertEquals(outsider.packages(), PACKAGES);
    assertLed(await outsider.deno(RUN, env));
    assertServedWorker(registry);
  }
  assertLed(await outsider.deno([...RUN, "--cached-only"], env));
  assertLed(await outsider.deno([...RUN, "--cached-only"], env, ["main.ts", "none"]));
});

Deno.test("registry: a stranger runs the command line from JSR", async () => {
  await using registry = await startRegistry();
  await using outsider = await stranger(`jsr:${name}`);
  const cli = (...args: string[]) =>
    outsider.deno(["run", "-A", "--quiet"], { JSR_URL: registry.url }, [`jsr:${name}@${version}/cli`, ...args]);
  const manifests = await cli("manifests", "--name", "app", "--image", "registry.example/app:1", "--secret-name=s");
  assertEquals(manifests.code, 0, manifests.stderr);
  assertStringIncludes(manifests.stdout, "kind: StatefulSet");
  const alone = ["--source", "127.0.0.1:0", "--peers", "", "--timeout", "10s", "--quarantine", "until-idle"];
  const exec = await cli("exec", ...alone, "--", "sh", "-c", "echo led with $DEMOCRACY_TOKEN; exit 7");
  assertEquals(exec.code, 7, exec.stderr);
  assertStringIncludes(exec.stdout, "led with 1");

  const store = ["--store", "local:billing", "--witness-directory", "jobs"];
  const job = await cli("exec", ...alone, ...store, "--job", "once", "--", "printenv", "DEMOCRACY_ATTEMPT");
  assertEquals([job.code, job.stdout], [0, "1\n"], job.stderr);

  assertEquals((await cli("status", "--witness", "local:billing", "--witness-directory", "none")).code, 3);
  assertEquals(outsider.drivers(), [], "no driver should be fetched before it is needed");
  const status = await cli("status", "--witness", "postgres://app@127.0.0.1:1/shop", "--cluster", "billing");
  assertStringIncludes(status.stderr, "Postgres at 127.0.0.1:1: connect ECONNREFUSED");
  assertEquals(outsider.drivers(), ["pg"]);
});

Deno.test("registry: the types of the package check where it is imported, and its jobs run", async () => {
  await using registry = await startRegistry();
  await using outsider = await stranger(`jsr:${name}`);
  const env = { JSR_URL: registry.url };
  const entries = Object.keys(config.exports).map((entry) => `jsr:${name}${entry.slice(1)}`);
  const { code, stderr } = await outsider.deno(["check", "--all"], env, ["main.ts", "jobs.ts", ...entries]);
  assertEquals(code, 0, stderr);
  const jobs = await outsider.deno(RUN, env, ["jobs.ts"]);
  assertEquals(jobs.stdout, "attempt 1\nhour 3\n", jobs.stderr);
});

Deno.test("registry: the package runs from a plain tree of modules over http, and loads the loop as one module", async () => {
  await using registry = await startRegistry();
  await using outsider = await stranger(`${registry.url}/${name}/${version}/mod.ts`);
  assertLed(await outsider.deno([...RUN, `--allow-import=${registry.host}`]));
  const loop = registry.asked.filter((path) => /\/(start\.bundle\.js|worker\/loop\.ts|core\/step\.ts)$/.test(path));
  assertEquals(loop, [`/${name}/${version}/src/worker/start.bundle.js`]);
});

Deno.test("registry: a release publishes the files that this registry serves", async () => {
  using staged = await stageJsr();
  const { ok, stderr } = await capture(await packingDeno(), ["publish", "--dry-run", "--no-check"], {
    cwd: staged.cwd,
  });
  assertEquals(ok, true, stderr);
  for (const [path, text] of await jsrFiles()) {
    assertStringIncludes(stderr, `/${path} (`);
    assertEquals(await Deno.readTextFile(`${staged.cwd}/${path}`), text);
  }
});

await ifFull(toolTest)(
  TERMINAL,
  "registry: the documented commands publish by hand, with approval on npm and JSR",
  async () => {
    const { npm, jsr } = await publishByHand();
    assertEquals([npm.name, npm.access, npm["dist-tags"]], [name, "public", {
      [version.includes("-") ? "next" : "latest"]: version,
    }]);
    assertStringIncludes(jsr, "src/worker/start.bundle.js\0");
  },
);
