/** The type checker does not read the tests. These checks find what a rename breaks there, before any of them runs. */

import { assert, assertEquals, assertGreater } from "@std/assert";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { build, stop } from "esbuild";
import { filesIn, isIn, PARTS, PLACES, testFiles } from "../../scripts/test/groups.ts";
import { ROOT } from "../../support/base/process.ts";

const CODE = filesIn("tests", "scripts", "support").filter((path) => /\.(ts|mjs)$/u.test(path));

/** Returns each match in the code, with its file. */
function matches(pattern) {
  const found = CODE.flatMap((file) =>
    [...Deno.readTextFileSync(`${ROOT}/${file}`).matchAll(pattern)].map(([text]) => ({ file, text }))
  );
  assertGreater(found.length, 10, `matches of ${pattern}`);
  return found;
}

Deno.test("every module and name that a test imports exists", async () => {
  await build({
    absWorkingDir: ROOT,
    entryPoints: CODE.filter((path) => path.startsWith("tests/") && path.endsWith(".ts")),
    ...{
      bundle: true,
      splitting: true,
      format: "esm",
      platform: "node",
      packages: "external",
      outdir: "unused",
      write: false,
    },
    logLevel: "silent",
    logOverride: { "import-is-undefined": "error" },
  }).finally(stop);
});

Deno.test("every file that a test or script names exists", () => {
  const fromRoot = matches(/(?<=["`](?:\$\{ROOT\}\/|\.\/)?)(?:src|tests|scripts|support)\/[\w/.-]+(?=["`])/gu)
    .filter(({ text }) => !existsSync(`${ROOT}/${text}`));
  const inCi = Deno.readTextFileSync(`${ROOT}/.ci/run`).match(/(?:tests|scripts)\/[\w/.]+/gu);
  assertEquals(inCi.filter((path) => !existsSync(`${ROOT}/${path}`)), []);
  const relative = matches(/(?<=meta\.resolve\(")\.[\w/.-]+|(?<=new URL\(")[\w/.-]+(?<!\.js)(?=", import\.meta)/gu)
    .filter(({ file, text }) => !existsSync(`${ROOT}/${dirname(file)}/${text}`));
  // The tests of the scripts make up paths, and the npm suite runs in another folder. Elsewhere, a made-up file has
  // "example" or "no_such" in its name.
  const isOurs = ({ file, text }) =>
    !isIn(file, "tests/scripts") && !(isIn(file, "tests/package/npm/suite") && !/^src.*\.ts$/u.test(text)) &&
    !/example|no_such/u.test(text);
  assertEquals([...fromRoot, ...relative].filter(isOurs), []);
});

Deno.test("every program among the tests is named by another file", () => {
  const mentions = matches(/[\w-]+\.[mc]js\b/gu);
  const isNamed = (path) => mentions.some(({ file, text }) => file !== path && path.endsWith(`/${text}`));
  assertEquals(filesIn("tests", "support").filter((path) => /\.[mc]js$/u.test(path) && !isNamed(path)), []);
});

Deno.test("every test file is run, and every place in the runner's lists has one", () => {
  const files = testFiles();
  assertEquals(filesIn("tests").filter((path) => /[._/]test\.m?[jt]sx?$/u.test(path)), files);
  for (const place of [PLACES, PARTS].flatMap(Object.values).flat()) {
    assert(files.some((file) => isIn(file, place)), `${place} has no test`);
  }
});

Deno.test("each folder of the tests mirrors one of the source, or is a named group", () => {
  const folders = new Set(filesIn("tests").flatMap((path) => /^tests\/(\w+)\//u.exec(path)?.[1] ?? []));
  const groups = [...folders].filter((name) => !existsSync(`${ROOT}/src/${name}`));
  assertEquals(groups, ["package", "protocol", "scripts", "system"]);
});

Deno.test("programs start quietly, so Deno's download messages stay out of compared output", () => {
  assertEquals(matches(/(?<![\w.])"run",\s[^\]]*/gu).filter(({ text }) => !text.includes('"--quiet"')), []);
});
