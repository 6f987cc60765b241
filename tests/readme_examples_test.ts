/** Every example and command in the documentation runs in a test. This file checks that none is left out. */

import { assert, assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { parse } from "yaml";
import config from "../deno.json" with { type: "json" };
import { parseArguments as parseBench } from "../scripts/bench.ts";
import { parseFootprintArguments } from "../scripts/bench/cost/footprint.ts";
import { parsePeersArguments } from "../scripts/bench/peers/arguments.ts";
import { parseScaleBench } from "../scripts/bench/scale/arguments.ts";
import { parseArguments as parseDemo } from "../scripts/demo.ts";
import { capture, ROOT } from "../scripts/harness/process.ts";
import { parseArguments as parseSimulate } from "../scripts/simulate.ts";
import { parseScale } from "../scripts/simulate/scale/arguments.ts";
import { isIn, modulesIn, testFiles } from "../scripts/test/groups.ts";
import { optionsOf } from "../src/cli/flags.ts";
import * as cli from "../src/cli/settings.ts";
import { type Block, commandsLike, readChapters, readmeBlock, readmeBlocks, readmeCommands } from "./readme.ts";

/** Commands that a test runs, by how they start. */
const RUN: Readonly<Record<string, string>> = {
  "node invoices.mjs": "tests/npm/suite/readme.mjs",
  "democracy exec": "tests/cli/readme_test.ts",
  "democracy manifests": "tests/cli/readme_test.ts",
  "democracy sidecar": "tests/cli/readme_test.ts",
  "democracy status": "tests/cli/readme_test.ts",
  "democracy join": "tests/cli/program_test.ts",
  "democracy --help": "tests/releases/command.ts",
  "democracy complete": "tests/cli/program_test.ts",
  "democracy cordon": "tests/cli/reconfigure_test.ts",
  "democracy uncordon": "tests/cli/reconfigure_test.ts",
  "bun build": "tests/npm/suite/bundlers.mjs",
  "deno bundle": "tests/npm/suite/bundlers.mjs",
  "deno compile": "tests/npm/suite/bundlers.mjs",
  "npm install --no-save kubernetes-models@4": "tests/kubernetes/cluster/images.ts",
  "openssl rand -base64 32": "tests/kubernetes/cluster/recipes.ts",
  "deno run -A jsr:@polis/democracy/cli": "tests/registry/registry_test.ts",
  "deno add jsr:@polis/democracy": "tests/registry/registry_test.ts",
  "npm install @polis/democracy": "tests/install_test.ts",
  "npm install git+file:///path/to/democracy": "tests/install_test.ts",
  "npm install /path/to/democracy/npm/*.tgz": "tests/install_test.ts",
  "deno check": "tests/readme_tasks_test.ts",
  "deno task bench": "tests/readme_bench_test.ts",
  "deno task build:manifest": "tests/readme_tasks_test.ts",
  "deno task build:npm": "tests/install_test.ts",
  "deno task build:ui": "tests/readme_tasks_test.ts",
  "deno task demo --ui": "tests/readme_tasks_test.ts",
  "deno task manifests": "tests/readme_tasks_test.ts",
  "deno task release --dry-run": "tests/readme_tasks_test.ts",
  "deno task simulate": "tests/readme_tasks_test.ts",
  "deno task demo": "tests/scripts/demo_test.ts",
  // These would run themselves, so CI runs them.
  "deno task checks": ".ci/run",
  "deno task ok": ".github/workflows/ci.yml",
  "deno task test": ".ci/run",
  "deno task test:npm": ".github/workflows/ci.yml",
  "deno task tidy": "scripts/checks.ts",
  "docker build": "tests/kubernetes/cluster/images.ts",
  "kubectl": "tests/kubernetes/cluster/recipes.ts",
  "deno run -A scripts/kubernetes/control_plane.ts": "tests/kubernetes/control_plane/script_test.ts",
};

/** The text names these tools and flags. They are not whole commands. */
const FRAGMENTS = ["deno", "deno pack", "deno run -A", "democracy", "docker run --init"];

Deno.test("every command is run by a test", async () => {
  const commands = (await readmeCommands()).filter((command) => !FRAGMENTS.includes(command));
  const listed = Object.keys(RUN);
  const unlisted = commands.filter((command) => !listed.some((start) => command.startsWith(start)));
  assertEquals(unlisted, [], "test these commands and add them to RUN");
  const stale = listed.filter((start) => !commands.some((command) => command.startsWith(start)));
  assertEquals(stale, [], "the documentation no longer has these commands");
  for (const path of Object.values(RUN)) assert(existsSync(`${ROOT}/${path}`), `${path} should exist`);
});

/** The language and beginning that each call of `readmeBlock` in the tests asks for. */
async function requestedBlocks(): Promise<{ language: string; beginning: string }[]> {
  return (await Array.fromAsync(modulesIn("tests"))).flatMap((path) =>
    [...Deno.readTextFileSync(`${ROOT}/${path}`).matchAll(/readmeBlock\(\s*"(\w+)",\s*(["'])(.*?)\2/gu)]
      .map(([, language = "", , text = ""]) => ({ language, beginning: text.replaceAll("\\n", "\n") }))
  );
}

/** Whether `deno task ok` runs the block with `deno test --doc`. */
function isDocTest({ path, language, ignored }: Block): boolean {
  return ["ts", "js"].includes(language) && !ignored && (path === "README.md" || path.startsWith("src/"));
}

Deno.test("every example is a doc test or is read by a test, and every test finds its example", async () => {
  const [blocks, requested] = [await readmeBlocks(), await requestedBlocks()];
  const untested = new Set(blocks.filter((block) => !["sh", "text"].includes(block.language) && !isDocTest(block)));
  for (const { language, beginning } of requested) {
    const found = blocks.filter((block) => block.language === language && block.text.startsWith(beginning));
    assertEquals(found.length, 1, `a test expects one ${language} block that starts with ${beginning}`);
    untested.delete(found[0]!);
  }
  const names = [...untested].map(({ path, text }) => `${path}: ${text.split("\n")[0]}`);
  assertEquals(names, [], "make these examples runnable, or test them through readmeBlock() with literal arguments");
});

Deno.test("no example escapes the tests", async () => {
  const blocks = await readmeBlocks();
  for (const [path, text] of await readChapters()) {
    const found = blocks.filter((block) => block.path === path).length;
    assertEquals(
      text.match(/```|~~~/gu)?.length ?? 0,
      2 * found,
      `each block of ${path} needs a language, and no indent`,
    );
  }
  const modules = ["mod.ts", ...await Array.fromAsync(modulesIn("src"))];
  const ignored = modules.flatMap((path) =>
    [...Deno.readTextFileSync(`${ROOT}/${path}`).matchAll(/```\w+ ignore/gu)].map(() => path)
  );
  assertEquals(ignored, ["mod.ts"], "a docstring may ignore only the example that end_to_end/readme_test.ts runs");
});

/** Each task's own parser, which throws for arguments that the task would refuse. */
const PARSERS: Readonly<Record<string, (args: string[]) => unknown>> = {
  demo: parseDemo,
  simulate: (args) => args.includes("--scale") ? parseScale(args) : parseSimulate(args),
  bench(args) {
    if (args.includes("--footprint")) return parseFootprintArguments(args);
    if (args.includes("--scale")) return parseScaleBench(args);
    const rest = args.filter((arg) => arg !== "--peers");
    return args.includes("--peers") ? parsePeersArguments(rest) : parseBench(rest);
  },
};

Deno.test("every documented task exists and accepts its arguments", async () => {
  for (const command of (await readmeCommands()).filter((each) => each.startsWith("deno task "))) {
    const [, , task = "", ...args] = command.split(" ");
    assert(task in config.tasks, `deno.json should have the task of "${command}"`);
    try {
      PARSERS[task]?.(args);
    } catch (cause) {
      throw new Error(`"${command}" should be accepted`, { cause });
    }
  }
});

const SETTINGS: Readonly<Record<string, Parameters<typeof optionsOf>[0]>> = {
  exec: [...cli.MEMBER_SETTINGS, ...cli.EXEC_SETTINGS],
  join: [...cli.MEMBER_SETTINGS, ...cli.SIDECAR_SETTINGS],
  sidecar: [...cli.MEMBER_SETTINGS, ...cli.SIDECAR_SETTINGS],
  manifests: cli.MANIFEST_SETTINGS,
  status: cli.STATUS_SETTINGS,
};

Deno.test("the documented commands and the sidecar container use only flags that exist", async () => {
  const [container] = parse(await readmeBlock("yaml", "- name: elector"));
  const commands = (await readmeCommands()).filter((each) => each.startsWith("democracy "));
  for (const command of [...commands, `democracy ${container.args.join(" ")}`]) {
    const [, name = "", ...args] = command.replace(/ -- .*/u, "").split(/[ =]/u);
    const known = optionsOf(SETTINGS[name] ?? []).map(({ long }) => long);
    assertEquals(
      args.filter((arg) => arg.startsWith("--") && !known.includes(arg)),
      [],
      `unknown flags in "${command}"`,
    );
  }
});

Deno.test("the SQL example refuses an older token", async () => {
  const [guard = "", write = ""] = (await readmeBlock("sql", "UPDATE accounts_lock")).split(";");
  const database = new DatabaseSync(":memory:");
  try {
    database.exec("CREATE TABLE accounts_lock AS SELECT 'billing' AS name, 0 AS token");
    database.exec("CREATE TABLE accounts AS SELECT 42 AS id, 100 AS balance");
    const changed = [5, 5, 7, 5].map((token) => database.prepare(guard).run({ token }).changes);
    assertEquals(changed, [1, 1, 1, 0], "token 5 should pass until token 7 has written");
    assertEquals(database.prepare(write).run().changes, 1, "the guarded write should change the account");
  } finally {
    database.close();
  }
});

Deno.test("the Deno KV example refuses an older token", async () => {
  const program = `using kv = await Deno.openKv(":memory:");
    for (const [total, token] of [5, 7, 5].entries()) {
      try { ${await readmeBlock("ts", "const entry = await kv.get")} } catch ({ message }) { console.log(message); }
    }
    console.log(JSON.stringify((await kv.get(["billing"])).value));`;
  const { stdout, stderr } = await capture(Deno.execPath(), [
    "eval",
    "--no-config",
    "--ext=ts",
    "--unstable-kv",
    program,
  ]);
  assertEquals(stdout, 'A newer leader has written\n{"token":7,"total":1}\n', `token 7 should win: ${stderr}`);
});

Deno.test("CI runs the documented checks, and every test that a documented command selects", async () => {
  const tasks = (await Deno.readTextFile(`${ROOT}/.ci/run`)).match(/(?<=^run ).*/gmu);
  assertEquals(tasks, ["checks", "test", "test:all --ci"]);
  const files = await testFiles();
  for (const command of await commandsLike(/^deno task test tests\//u)) {
    assert(files.some((file) => isIn(file, command.split(" ")[3]!)), `"${command}" should select a test`);
  }
});
