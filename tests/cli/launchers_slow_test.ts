/** The installed program as a container's process 1, and under PM2. */

import { assert, assertEquals, assertMatch } from "@std/assert";
import { existsSync } from "node:fs";
import { inFullRun } from "../../support/base/full_run.ts";
import { install } from "../package/releases/projects.ts";
import { temporaryFolder } from "../repository_copy.ts";
import { PACKAGE } from "../../support/harness/packages.ts";
import { capture, LOOPBACK_ONLY, mustRun } from "../../support/base/process.ts";
import { until } from "../../support/harness/waiting.ts";
import { skipIf } from "../tools.ts";

const project = await install([["pm2"]]);
globalThis.addEventListener("unload", () => project[Symbol.dispose]());
const { cwd } = project;
const { bin } = JSON.parse(Deno.readTextFileSync(`${cwd}/${PACKAGE}/package.json`));
const PROGRAM = `${cwd}/${PACKAGE}/${bin.democracy}`;
const EXEC = [
  "exec",
  "--source=127.0.0.1:0",
  "--peers=",
  "--interval=100ms",
  // Without its own /proc, exec waits for a timeout after its command.
  "--timeout=5s",
  "--quarantine=until-idle",
];
const node = (await capture("node", ["--print", "process.execPath"])).stdout.trim();

const CONTAINER = ["--pid", "--fork", "--kill-child", "--mount-proc"];
const whyNoContainer = !(await capture("unshare", [...CONTAINER, "true"])).ok && "PID namespaces need Linux and root";

const VARIABLES = {
  ...{ "app.mode": "private-value", "with-dash": "a=b\n'\"$x ü", "two words": "", "1st": "x", "größe": "x" },
  // A shell has its own use for these.
  ...{ IFS: ":", OPTIND: "7", PPID: "7", PS1: "x", PWD: "/none", OLDPWD: "/none", RANDOM: "4", _: "x", program: "x" },
  // Each is close to Linux's limit for one variable, and together they take over half of the usual limit for all.
  ...Object.fromEntries(Array.from({ length: 9 }, (_, index) => [`large.${index}`, '"'.repeat(131_000)])),
};

const REPORT = `
const read = (file) => fs.readFileSync(file, "utf8");
const ps = process.argv.slice(1).flatMap((proc) =>
  fs.readdirSync(proc).filter(Number).map((pid) => read(proc + "/" + pid + "/cmdline")));
console.log(JSON.stringify({ env: process.env, input: read(0), ps }));`;

/**
 * Runs `exec` as process 1, after the shell line `setup` in its namespaces. Returns what its command has got, with the
 * processes of `proc` if that is given.
 */
async function asProcessOne(setup: string, ...proc: string[]) {
  const variables = Object.entries({ ...VARIABLES, DEMOCRACY_SECRET: "private-value".repeat(3) });
  const { ok, stdout, stderr } = await capture("unshare", [
    ...[...CONTAINER, "bash", "-c", `${setup} && exec env -i "$@"`, "bash"],
    ...variables.map((entry) => entry.join("=")),
    ...[node, PROGRAM, ...EXEC, "--once", "--", node, "-e", REPORT, ...proc],
  ], { timeout: 60_000 });
  assert(ok, stderr);
  return { ...JSON.parse(stdout), stderr };
}

for (const shell of ["dash", ...inFullRun("bash", "busybox")]) {
  const path = (await capture("sh", ["-c", `command -v ${shell}`])).stdout.trim();
  const why = whyNoContainer || path === "" && `${shell} is not installed`;
  const useShell = `mount --bind "${path}" /bin/sh`;

  Deno.test(
    skipIf(why, `process 1 with ${shell}: the command gets the input, and all variables but secrets`),
    async () => {
      const { env, input, ps } = await asProcessOne(`${useShell} && exec <<<hello`, "/proc");
      assertEquals(input, "hello\n");
      assertEquals(Object.keys(VARIABLES).filter((name) => env[name] !== VARIABLES[name]), []);
      assertEquals(Object.keys(env).filter((name) => !(name in VARIABLES)).sort(), ["DEMOCRACY_TOKEN"]);
      assertMatch(ps[0], /^sh\0/u);
      assertEquals(ps.filter((line) => line.includes("private-value")), []);
    },
  );

  Deno.test(skipIf(why, `process 1 with ${shell}: a closed input is empty`), async () => {
    assertEquals((await asProcessOne(`${useShell} && exec <&-`)).input, "");
  });
}

Deno.test(skipIf(whyNoContainer, "process 1: the variables arrive if /proc is of an outer namespace"), async () => {
  assertEquals((await asProcessOne("umount /proc")).env["app.mode"], VARIABLES["app.mode"]);
});

Deno.test(skipIf(whyNoContainer, "process 1: without /proc, the command runs after a warning"), async () => {
  const { env, stderr } = await asProcessOne("mount -t tmpfs none /proc");
  assertEquals([env.program, env.DEMOCRACY_SECRET], ["x", undefined]);
  assertMatch(stderr, /Cannot read the variables of process 1/u);
});

/** Writes the file that its argument names. A CLI that had started would refuse that argument, and exit before. */
const IMPORTER = `
import "@polis/democracy/cli";
import { writeFileSync } from "node:fs";
setTimeout(() => writeFileSync(process.argv[2], ""), 200);`;

Deno.test("PM2 runs exec, and an import of ./cli starts nothing", async () => {
  using folder = temporaryFolder();
  const home = folder.cwd;
  const offline = { PM2_DISCRETE_MODE: "true", PM2_DISABLE_VERSION_CHECK: "true" };
  const PATH = `${home}:${Deno.env.get("PATH")}`;
  const options = { cwd, env: { ...LOOPBACK_ONLY, ...offline, PATH, PM2_HOME: home }, timeout: 60_000 };
  const pm2 = (...args: string[]) => mustRun(node, ["node_modules/pm2/bin/pm2", ...args], options);
  // Without this file, PM2's first run asks its makers for news.
  Deno.writeTextFileSync(`${home}/touch`, "");
  Deno.writeTextFileSync(`${cwd}/importer.mjs`, IMPORTER);
  Deno.chmodSync(PROGRAM, 0o755);
  Deno.symlinkSync(PROGRAM, `${home}/democracy`);
  // This command inherits PM2's variables, which name the CLI as the program.
  const exec = ["--", ...EXEC, "--once", "--", node, "importer.mjs"];
  const apps = { fork: ["democracy", ...exec], cluster: [PROGRAM, "-i", "1", ...exec], app: ["importer.mjs", "--"] };
  try {
    for (const [name, args] of Object.entries(apps)) {
      await pm2("start", "--no-autorestart", "--name", name, ...args, `${home}/${name}`);
    }
    for (const name of Object.keys(apps)) await until(`${name} has run`, () => existsSync(`${home}/${name}`), 30_000);
  } finally {
    await pm2("kill");
  }
});
