import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { readdirSync } from "node:fs";
import config from "../../deno.json" with { type: "json" };
import { repositoryCopy } from "../repository_copy.ts";
import { capture, mustRun } from "../../support/base/process.ts";

Deno.test("a release and --dnt pack nothing without dnt", async () => {
  using copy = repositoryCopy();
  const { cwd } = copy;
  Deno.writeTextFileSync(`${cwd}/CHANGELOG.md`, `## [${config.version}] - 2026-01-31\n`);
  const imports = { ...config.imports, "@deno/dnt": "./absent.ts" };
  Deno.writeTextFileSync(`${cwd}/deno.json`, JSON.stringify({ ...config, imports }));
  // A release first checks the types of these entries. That is slow in a new folder, and `deno task checks` does it too.
  for (const entry of Object.values(config.exports)) Deno.writeTextFileSync(`${cwd}/${entry}`, "export {};\n");
  const env = { DEMOCRACY_REPOSITORY: "https://forge.example/polis/democracy" };
  for (const task of [["build:npm", "--dnt"], ["release"]]) {
    const { code, stderr } = await capture(Deno.execPath(), ["task", ...task], { cwd, env });
    assertStringIncludes(stderr, "Cannot load dnt from JSR");
    assertEquals([code, readdirSync(`${cwd}/npm`).filter((name) => name.endsWith(".tgz"))], [1, []]);
  }
});

Deno.test("deno task docs builds the reference of the library and its companions", async () => {
  using copy = repositoryCopy();
  await mustRun(Deno.execPath(), ["task", "docs"], copy);
  const pages = readdirSync(`${copy.cwd}/reference`, { recursive: true, encoding: "utf8" });
  for (const name of ["index", "Democracy", "schedule", "postgres", "instrument"]) {
    assert(pages.some((page) => page.endsWith(`${name}.html`)), `${name} should have a page`);
  }
  const read = (name: string) =>
    Deno.readTextFileSync(`${copy.cwd}/reference/${pages.find((page) => page.endsWith(name))}`);
  assertStringIncludes(read("FenceOptions.idleTimeout.html"), "Default:");
  assertStringIncludes(read("~/Democracy.prototype.close.html"), "hands over leadership");
});
