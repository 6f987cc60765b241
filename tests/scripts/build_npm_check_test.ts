// dnt needs JSR, so only the job `dnt` on GitHub runs it. These tests check its options and guard against code that
// it cannot handle.
import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { outdatedFiles } from "../../scripts/build_manifest.ts";
import { ROOT } from "../../support/base/process.ts";
import { sharedNames } from "../../scripts/npm/bundle.ts";
import { copyDeclarations } from "../../scripts/npm/declarations.ts";
import { dntOptions } from "../../scripts/npm/dnt.ts";
import { withExampleLinks } from "../../scripts/npm/documents.ts";
import type { Config } from "../../support/base/config.ts";
import { manifestOf, rangesOf, repositoryPage, TYPES } from "../../scripts/npm/manifest.ts";

const CONFIG: Config & {
  readonly publish: { readonly include: string[] };
} = JSON.parse(await Deno.readTextFile(`${ROOT}/deno.json`));

const REPOSITORY = "https://forge.example/polis/democracy";

async function* published(folder: string): AsyncGenerator<string> {
  for await (const { name, isDirectory } of Deno.readDir(folder)) {
    if (isDirectory) yield* published(`${folder}/${name}`);
    else if (name.endsWith(".ts")) yield `${folder}/${name}`;
  }
}

Deno.test("build:npm: polyfills are disabled if the dnt version supports it", () => {
  assertEquals(CONFIG.imports["@deno/dnt"], "jsr:@deno/dnt@^0.43");
  const options = dntOptions(CONFIG, "/tmp/out");
  assertEquals(options.polyfills, false);
  assertEquals(options.shims, {});
  assertEquals(options.scriptModule, false);
  assertEquals(options.importMap, `${ROOT}/deno.json`);
});

Deno.test("build:npm: dnt is given every entry that is published", async () => {
  const { entryPoints } = dntOptions(CONFIG, "/tmp/out");
  assertEquals(entryPoints.map(({ name }) => name), Object.keys(CONFIG.exports));
  for (const { path } of entryPoints) assert((await Deno.stat(path)).isFile, path);
});

Deno.test("build:npm: no published source asks for import.meta.main, which dnt does not type-check", async () => {
  const files = [`${ROOT}/mod.ts`, ...await Array.fromAsync(published(`${ROOT}/src`))];
  assert(files.length > 50, `${files.length} files`);
  const wrong: string[] = [];
  for (const file of files) {
    const text = (await Deno.readTextFile(file)).replaceAll(/\/\*\*[^]*?\*\//g, "");
    if (/import\s*\.\s*meta\s*(?:\.\s*main\b|\[)|\bmain\b[^\n]*=\s*import\s*\.\s*meta\b(?!\.)/.test(text)) {
      wrong.push(file);
    }
  }
  assertEquals(wrong, []);
});

Deno.test("build:npm: the declarations lose the #private that dnt emits, in every file", async () => {
  const folder = await Deno.makeTempDir();
  const entry = 'export { Member } from "./member.js";\n';
  const member = (mark: string): string =>
    `export declare class Member {\n${mark}    /** Not #private; */\n    close(): void;\n}\n`;
  try {
    await Deno.writeTextFile(`${folder}/mod.d.ts`, entry + member("    #private;\r\n"));
    await Deno.writeTextFile(`${folder}/member.d.ts`, member("    #private;\n"));
    await copyDeclarations(folder, { ...CONFIG, exports: { ".": "./mod.ts" } }, folder);
    assertEquals(await Deno.readTextFile(`${folder}/${TYPES}/mod.d.ts`), entry + member(""));
    assertEquals(await Deno.readTextFile(`${folder}/${TYPES}/member.d.ts`), member(""));
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("build:manifest: package.json and the command's version follow deno.json", async () => {
  assertEquals(await outdatedFiles(), [], 'run "deno task build:manifest"');
});

Deno.test("build:manifest: npm test fetches Deno, and runs the quick tests", async () => {
  const { scripts } = JSON.parse(await Deno.readTextFile(`${ROOT}/package.json`));
  assertMatch(scripts.test, /^npx -y deno@[\d.]+ task test$/u);
});

Deno.test("build:npm: the manifest names the repository, and has no script for npm to run", () => {
  const manifest = manifestOf(CONFIG, REPOSITORY);
  assertEquals<unknown>([manifest.homepage, manifest.repository, manifest.bugs, "scripts" in manifest], [
    `${REPOSITORY}#readme`,
    { type: "git", url: `git+${REPOSITORY}.git` },
    { url: `${REPOSITORY}/issues` },
    false,
  ]);
});

Deno.test("build:npm: the package's executable starts with a shebang", async () => {
  assertMatch(await Deno.readTextFile(`${ROOT}/${CONFIG.exports["./cli"]}`), /^#!\/usr\/bin\/env node\n/);
});

Deno.test("build:npm: the repository URL is derived from any form of git remote", () => {
  const remotes = [
    `${REPOSITORY}.git`,
    REPOSITORY,
    `git+${REPOSITORY}.git`,
    "git@forge.example:polis/democracy.git",
    "ssh://git@forge.example:2222/polis/democracy.git",
    "https://user:word@forge.example/polis/democracy\n",
  ];
  for (const remote of remotes) assertEquals(repositoryPage(remote), REPOSITORY, remote);
  for (const remote of ["/srv/git/democracy.git", "../democracy", "file:///srv/democracy", "C:\\democracy", ""]) {
    assertEquals(repositoryPage(remote), undefined, remote);
  }
  const { homepage, repository, bugs } = { homepage: "", repository: {}, bugs: {}, ...manifestOf(CONFIG, undefined) };
  assertEquals<unknown>([homepage, repository, bugs], ["", {}, {}], "the manifest should omit an unknown repository");
});

Deno.test("build:npm: a link to an example leads to the repository, or else names the file", () => {
  const others = " [b](b.md#x) [c](https://forge.example/examples/c)";
  const page = `[an\nexample](../examples/a/b.ts)${others}`;
  assertEquals(
    withExampleLinks("docs/a.md", page, REPOSITORY),
    `[an\nexample](${REPOSITORY}/examples/a/b.ts)${others}`,
  );
  assertEquals(
    withExampleLinks("docs/a.md", page, undefined),
    `an\nexample (\`examples/a/b.ts\` in the repository)${others}`,
  );
});

Deno.test("build:npm: the versions of dependencies come from deno.json", () => {
  const config = { ...CONFIG, imports: { a: "npm:a@^1.2", "@b/c": "npm:@b/c@2", "@d/e/": "npm:/@d/e@^0.0.3/" } };
  assertEquals(rangesOf(config, ["a", "@b/c", "@d/e"]), { a: "^1.2", "@b/c": "2", "@d/e": "^0.0.3" });
  assertThrows(() => rangesOf(config, ["f"]), Error, "must give a version of f");
});

Deno.test("build:npm: the library's exports are listed by source module, for companions to share", () => {
  const text = `export { Democracy, Democracy as default } from "./src/api/democracy.ts";
export type { A } from "./src/a.ts";
export {
  BError,
  type Code,
} from "./src/base/errors.ts";
`;
  assertEquals([...sharedNames(text, ROOT)], [
    [`${ROOT}/src/api/democracy.ts`, ["Democracy"]],
    [`${ROOT}/src/base/errors.ts`, ["BError"]],
  ]);
});
