/** The documentation matches the code: paths, promises, options, metrics, drop reasons and the source map. */

import { assert, assertEquals } from "@std/assert";
import { DURATIONS, NUMBERS } from "../src/metrics/catalogue.ts";
import { resolveOptions } from "../src/options/options.ts";
import { Counters, SUSPICIOUS } from "../src/ipc/counters.ts";
import { readChapters } from "./readme.ts";

const ROOT = new URL("../", import.meta.url);
const README = await Deno.readTextFile(new URL("README.md", ROOT));

/** The text of the chapter with that title. */
function chapter(title: string): string {
  const [, text = ""] = README.split(`\n## ${title}\n`);
  return text.split("\n## ")[0]!;
}

Deno.test("every project file that the README names exists", async () => {
  const paths = new Set(
    [...(await readChapters()).values()].join("\n").match(/(?<![\w/.-])(?:src|tests|scripts)\/[\w/.-]*\w/g),
  );
  assert(paths.size > 5, `only ${paths.size} paths were found`);
  const missing: string[] = [];
  for (const path of paths) await Deno.stat(new URL(path, ROOT)).catch(() => missing.push(path));
  assertEquals(missing, [], "these documented paths do not exist");
});

Deno.test("each guarantee cites its evidence, and guarantees and limits take at most sixty lines", () => {
  const promises = chapter("Promises").split(/\n(?=\d+\. )/).slice(1).map((text) => text.split("\n\n")[0]!);
  assertEquals(promises.length, 8);
  for (const promise of promises) {
    assert(/\[`[^\]]+`\]/.test(promise.replaceAll(/\s+/g, " ")), `no test or checker is named: ${promise}`);
  }
  const limits = chapter("Limits").trimEnd().split("\n").length;
  const lines = limits + promises.join("\n").split("\n").length + 6;
  assert(lines <= 60, `the two chapters have ${lines} lines`);
});

Deno.test("the README has a row for every option, and none for another", () => {
  // This error lists all options, and the compiler checks that the library's list is complete.
  let known = "";
  try {
    resolveOptions(JSON.parse('{"zzzzzzzzzzzzzzzz": 1}'));
  } catch (error) {
    known = /expected one of (.*)$/u.exec(String(error))?.[1] ?? "";
  }
  const rows = chapter("Options").matchAll(/^\| `(\w+)`/gmu);
  assertEquals([...rows].map(([, name]) => name).sort(), known.split(", ").sort());
});

Deno.test("the README has at most 300 lines", () => {
  const lines = README.trimEnd().split("\n").length;
  assert(lines <= 300, `the README has ${lines} lines; move details into a chapter`);
});

/** The sorted names in the first column of the tables under a heading. */
async function rowsOf(path: string, heading: string): Promise<string[]> {
  const [, text = ""] = (await Deno.readTextFile(new URL(path, ROOT))).split(`# ${heading}\n`);
  return [...text.split("\n#")[0]!.matchAll(/^\| \[?`([^`]+)`/gmu)].map(([, name]) => name!).sort();
}

Deno.test("the metrics chapter has a row for every metric", async () => {
  const names = [...NUMBERS, ...DURATIONS].map(({ name }) => name);
  assertEquals(await rowsOf("src/metrics/README.md", "Reference"), names.sort());
});

Deno.test("the metrics chapter explains every drop reason, in the right table", async () => {
  const normal = Object.keys(new Counters().read().dropped).filter((reason) => !SUSPICIOUS.includes(reason));
  assertEquals(await rowsOf("src/metrics/README.md", "Normal drops"), normal.sort());
  assertEquals(await rowsOf("src/metrics/README.md", "Suspicious drops"), SUSPICIOUS.toSorted());
});

Deno.test("the source guide's map has a row for every folder", async () => {
  const folders = [...Deno.readDirSync(new URL("src", ROOT))].filter(({ isDirectory }) => isDirectory);
  assertEquals(await rowsOf("src/README.md", "Map"), folders.map(({ name }) => `src/${name}`).sort());
});
