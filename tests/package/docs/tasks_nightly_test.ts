/** Runs the documented tasks. */

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { capture, follow, ROOT, type RunOptions } from "../../../support/base/process.ts";
import { until } from "../../../support/harness/waiting.ts";
import { parseScale } from "../../../support/simulate/scale/arguments.ts";
import { EXPERIMENTS } from "../../../support/simulate/scale/experiments.ts";
import { commandsLike } from "../../../support/harness/doc_pages.ts";
import { repositoryCopy } from "../../repository_copy.ts";

const LIMIT = 240_000;
const PROGRAMS: Readonly<Record<string, string>> = { deno: Deno.execPath() };

/** Runs a command that must succeed, and returns its output. */
async function run(command: string, options: RunOptions = {}): Promise<string> {
  const [program = "", ...args] = command.split(" ");
  const { ok, stdout, stderr } = await capture(PROGRAMS[program] ?? program, args, { timeout: LIMIT, ...options });
  assert(ok, `"${command}" should succeed: ${stdout.slice(-2000)}${stderr}`);
  return stdout;
}

/** Runs the documented command that matches. */
async function runDocumented(pattern: RegExp, options?: RunOptions): Promise<string> {
  const [command] = await commandsLike(pattern);
  return await run(command!, options);
}

Deno.test("the documented replays print a trace", async () => {
  for (const command of await commandsLike(/^deno task simulate (?!.*--(ui|scale)\b).*--seed \d/u)) {
    assertMatch(await run(command), /ELECTED.*^ok: /msu, `"${command}" should show an election and succeed`);
  }
});

// The last value of a flag wins, so this test shortens a command without removing anything from it.
Deno.test("the documented sweeps run their first two seeds", async () => {
  for (const command of await commandsLike(/^deno task simulate(?!.* --(seed|scale)\b)/u)) {
    assertMatch(await run(`${command} --seeds 2`), /^2 (seeds|walks), .*^all promises held$/msu);
  }
});

Deno.test("the documented experiments print their tables in a smoke run", async () => {
  for (const command of await commandsLike(/^deno task simulate .*--scale\b/u)) {
    const output = await run(`${command} --smoke`);
    const { only } = parseScale(command.split(" ").slice(3));
    for (const name of only.length > 0 ? only : EXPERIMENTS.map(({ name }) => name)) {
      assertMatch(output, new RegExp(`^${name}: .*\\nmembers .*\\n[- ]+\\n +\\d`, "mu"));
    }
    assertStringIncludes(output, "all promises held");
  }
});

Deno.test("the documented --ui commands serve the page", async () => {
  for (const command of await commandsLike(/^deno task .* --ui\b/u)) {
    let output = "";
    const task = follow(Deno.execPath(), [...command.split(" ").slice(1), "--port", "0"], {}, (text) => output += text);
    try {
      let ended = false;
      task.ended.then(() => ended = true);
      await until(`"${command}" serves`, () => ended || output.includes("Ctrl-C"), LIMIT);
      const [url] = /http:\/\/127\.0\.0\.1:\d+\/$/mu.exec(output) ?? [];
      assert(url !== undefined, `"${command}" should print its URL: ${output}`);
      assertStringIncludes(await (await fetch(url)).text(), "<title>");
    } finally {
      task.kill();
      await task.ended;
    }
  }
});

Deno.test("the documented short benchmark prints its figures", async () => {
  assertMatch(await runDocumented(/^deno task bench --quick --only start$/u), /to ready.*\d/u);
});

Deno.test("the documented type check passes", async () => {
  await runDocumented(/^deno check /u);
});

Deno.test("the manifests task takes the options of the documented command", async () => {
  const [command] = await commandsLike(/^democracy manifests (?!.*--output)/u);
  assertMatch(await run(command!.replace("democracy", "deno task")), /^kind: Service$/mu);
});

Deno.test("the documented builds work in a copy of the repository", async (t) => {
  using copy = repositoryCopy();
  await t.step("build:ui restores the assets", async () => {
    const [built, committed] = [`${copy.cwd}/src/ui/assets.ts`, `${ROOT}/src/ui/assets.ts`];
    await Deno.remove(built);
    await runDocumented(/^deno task build:ui$/u, copy);
    assert(
      Deno.readTextFileSync(built) === Deno.readTextFileSync(committed),
      "the assets should equal the committed ones",
    );
  });
  await t.step("release --dry-run passes once the changelog has a date", async () => {
    const changelog = `${copy.cwd}/CHANGELOG.md`;
    await Deno.writeTextFile(changelog, Deno.readTextFileSync(changelog).replace("- unreleased", "- 2026-01-31"));
    const env = { DEMOCRACY_REPOSITORY: "https://forge.example/polis/democracy" };
    assertStringIncludes(await runDocumented(/^deno task release --dry-run$/u, { cwd: copy.cwd, env }), "is ready");
  });
  await t.step("build:manifest restores package.json", async () => {
    await Deno.remove(`${copy.cwd}/package.json`);
    await runDocumented(/^deno task build:manifest$/u, copy);
    assertEquals(Deno.readTextFileSync(`${copy.cwd}/package.json`), Deno.readTextFileSync(`${ROOT}/package.json`));
  });
});
