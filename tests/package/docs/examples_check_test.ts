/** Every example in the documentation runs in a test, and every command has only flags that exist. */

import { assert, assertEquals } from "@std/assert";

import { parse } from "yaml";
import config from "../../../deno.json" with { type: "json" };
import { parseArguments as parseBench } from "../../../scripts/bench.ts";
import { parseFootprintArguments } from "../../../scripts/bench/cost/footprint.ts";
import { parsePeersArguments } from "../../../scripts/bench/peers/arguments.ts";
import { parseRecoveryArguments } from "../../../scripts/bench/recovery/arguments.ts";
import { parseKubernetesArguments } from "../../../scripts/bench/kubernetes/arguments.ts";
import { parseSchedulesArguments } from "../../../scripts/bench/schedules/arguments.ts";
import { parseArguments as parseDemo } from "../../../scripts/demo.ts";
import { capture, ROOT } from "../../../support/base/process.ts";
import { parseArguments as parseSimulate } from "../../../scripts/simulate.ts";
import { parseScale } from "../../../support/simulate/scale/arguments.ts";
import { select } from "../../../scripts/test.ts";
import { modulesIn } from "../../../scripts/test/groups.ts";
import { optionsOf } from "../../../src/cli/settings/flags.ts";
import { MANIFEST_SETTINGS } from "../../../src/cli/settings/manifest_settings.ts";
import * as cli from "../../../src/cli/settings/settings.ts";
import { type Block, docBlock, docBlocks, docCommands, readPages } from "../../../support/harness/doc_pages.ts";
import { readExample } from "../../examples.ts";

/** The language and beginning that each call of `docBlock` in the tests asks for. */
function requestedBlocks(): { language: string; beginning: string }[] {
  return modulesIn("tests").flatMap((path) =>
    [...Deno.readTextFileSync(`${ROOT}/${path}`).matchAll(/docBlock\(\s*"(\w+)",\s*(["'])(.*?)\2/gu)]
      .map(([, language = "", , text = ""]) => ({ language, beginning: text.replaceAll("\\n", "\n") }))
  );
}

/** Whether `deno task checks` runs the block with `deno test --doc`. */
function isDocTest({ path, language, ignored }: Block): boolean {
  return ["ts", "js"].includes(language) && !ignored && !path.startsWith("tests/");
}

/** A block that names a file of `examples/` in its first line, and then has lines of that file. */
const QUOTE = /^\/\/ examples\/(\S+)(\n.*)/su;

Deno.test("what a page quotes from examples/ is in that file", async () => {
  const wholeFiles = {
    "first-leader/invoices.mjs": await docBlock(
      "ts",
      'import { setTimeout as sleep } from "node:timers/promises";\nimport { Democracy } from "@polis/democracy";\nimport { local }',
    ),
    "kubernetes/main.mjs": await docBlock(
      "js",
      'import { createServer } from "node:http";\nimport { setTimeout as sleep }',
    ),
  };
  for (const [file, text] of Object.entries(wholeFiles)) assertEquals(text, readExample(file), file);
  for (const { path, text } of await docBlocks()) {
    const [, file, lines] = QUOTE.exec(text) ?? [];
    if (file) assert(`\n${readExample(file)}`.includes(lines), `${path} should quote examples/${file} as it is`);
  }
});

Deno.test("the pages that promise a complete service print all of it", async () => {
  const texts = (await docBlocks()).map(({ text }) => text);
  for (const file of ["postgres/billing.mjs", "deno/service.ts", "deno/options.ts", "deno/listener.ts"]) {
    assert(texts.includes(`// examples/${file}\n${readExample(file)}`), `a page should print examples/${file} whole`);
  }
});

Deno.test("every example is a doc test or is read by a test, and every test finds its example", async () => {
  const [blocks, requested] = [await docBlocks(), requestedBlocks()];
  const untested = new Set(
    blocks.filter((block) => !["sh", "text", "mermaid"].includes(block.language) && !isDocTest(block))
      .filter(({ text }) => !QUOTE.test(text)),
  );
  for (const { language, beginning } of requested) {
    const found = blocks.filter((block) => block.language === language && block.text.startsWith(beginning));
    assertEquals(found.length, 1, `a test expects one ${language} block that starts with ${beginning}`);
    untested.delete(found[0]!);
  }
  const names = [...untested].map(({ path, text }) => `${path}: ${text.split("\n")[0]}`);
  assertEquals(names, [], "make these examples runnable, or test them through docBlock() with literal arguments");
});

Deno.test("no example escapes the tests", async () => {
  const blocks = await docBlocks();
  for (const [path, text] of await readPages()) {
    const found = blocks.filter((block) => block.path === path).length;
    assertEquals(
      text.match(/```|~~~/gu)?.length ?? 0,
      2 * found,
      `each block of ${path} needs a language, and no indent`,
    );
  }
  const modules = ["mod.ts", ...modulesIn("src")];
  const ignored = modules.flatMap((path) =>
    [...Deno.readTextFileSync(`${ROOT}/${path}`).matchAll(/```\w+ ignore/gu)].map(() => path)
  );
  assertEquals(
    ignored,
    ["mod.ts"],
    "a docstring may ignore only the example that system/end_to_end/readme_slow_test.ts runs",
  );
});

/** Each task's own parser, which throws for arguments that the task would refuse. */
const PARSERS: Readonly<Record<string, (args: string[]) => unknown>> = {
  demo: parseDemo,
  test: select,
  simulate: (args) => args.includes("--scale") ? parseScale(args) : parseSimulate(args),
  bench(args) {
    if (args.includes("--footprint")) return parseFootprintArguments(args);
    if (args.includes("--recovery")) return parseRecoveryArguments(args.filter((arg) => arg !== "--recovery"));
    if (args.includes("--kubernetes")) return parseKubernetesArguments(args.filter((arg) => arg !== "--kubernetes"));
    if (args.includes("--schedules")) return parseSchedulesArguments(args);
    const rest = args.filter((arg) => arg !== "--peers");
    return args.includes("--peers") ? parsePeersArguments(rest) : parseBench(rest);
  },
};

Deno.test("every documented task exists and accepts its arguments", async () => {
  for (const command of (await docCommands()).filter((each) => each.startsWith("deno task "))) {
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
  join: cli.JOIN_SETTINGS,
  sidecar: cli.JOIN_SETTINGS,
  manifests: MANIFEST_SETTINGS,
  members: cli.SURVEY_SETTINGS,
  status: cli.STATUS_SETTINGS,
  ui: cli.UI_SETTINGS,
  jobs: cli.ADMIN_SETTINGS,
};

Deno.test("the documented commands and the sidecar container use only flags that exist", async () => {
  const [container] = parse(await docBlock("yaml", "- name: elector"));
  const commands = (await docCommands()).filter((each) => each.startsWith("democracy "));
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

Deno.test("the Deno KV example refuses an older token", async () => {
  const program = `using kv = await Deno.openKv(":memory:");
    for (const [total, token] of [5, 7, 5].entries()) {
      try { ${await docBlock("ts", "const entry = await kv.get")} } catch ({ message }) { console.log(message); }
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
