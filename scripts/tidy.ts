/**
 * `deno task tidy`: checks style rules that the formatter and linter do not cover. Exits with 1 on a violation.
 *
 * @module
 */

import { fileURLToPath } from "node:url";
import config from "../deno.json" with { type: "json" };
import { missingTags } from "./tidy/docstrings.ts";
import { factsOf, type SourceText } from "./tidy/facts.ts";
import { type Finding, inspect } from "./tidy/rules.ts";
import { trespasses } from "./tidy/ownership.ts";

const ROOT = new URL("../", import.meta.url);

const PLACES = ["mod.ts", "src", "tests", "scripts", "support"];

async function* sourcesIn(path: string): AsyncGenerator<SourceText> {
  const url = new URL(path, ROOT);
  const { isDirectory } = await Deno.stat(url);
  if (!isDirectory) {
    if (/\.(ts|mts|mjs)$/.test(path)) yield { path, text: await Deno.readTextFile(url) };
    return;
  }
  const names = await Array.fromAsync(Deno.readDir(url), ({ name }) => name);
  for (const name of names.sort()) yield* sourcesIn(`${path}/${name}`);
}

async function main(): Promise<void> {
  const files = (await Promise.all(PLACES.map((place) => Array.fromAsync(sourcesIn(place))))).flat();
  const parts = trespasses(files).map((each): Finding => ({ ...each, rule: "parts", fatal: true }));
  const facts = files.map(factsOf);
  const findings = [...inspect(facts), ...parts, ...missingTags(files, Object.values(config.exports))];
  for (const { path, line, rule, message, fatal } of findings) {
    console.log(`${fatal ? "error" : "advice"} ${path}:${line} ${rule}: ${message}`);
  }
  const errors = findings.filter(({ fatal }) => fatal).length;
  console.log(`tidy: ${files.length} files in ${fileURLToPath(ROOT)}, ${errors} to fix`);
  Deno.exit(errors === 0 ? 0 : 1);
}

if (import.meta.main) await main();
