/**
 * The package for JSR: the sources, with two parts bundled and with the manual's links to the examples rewritten.
 *
 * JSR also makes an npm tarball of the package. For that it compiles only the modules that literal imports reach from the
 * entry points, and changes `.ts` to `.js` only in literal imports. So every module of ours needs a literal import, and
 * a URL of a module takes its extension from `import.meta.url`. tests/package/registry/jsr_tarball_slow_test.ts holds both rules.
 *
 * @module
 */

import { build, type BuildOptions, type Plugin, stop } from "esbuild";
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { capture, ROOT } from "../../support/base/process.ts";
import { rewrittenPages } from "../npm/documents.ts";
import { readConfig } from "../../support/base/config.ts";
import { findRepository, rangesOf } from "../npm/manifest.ts";

const MODELS = "kubernetes-models";

/** Keeps the imports that leave the entry point's folder. */
const ONE_FOLDER: Plugin = {
  name: "one folder",
  setup: ({ onResolve }) => onResolve({ filter: /^\.\.\// }, ({ path }) => ({ path, external: true })),
};

/** Bundles `name.ts`. Resolves to the path of `name.bundle.js` beside it, and to its text. */
async function bundled(source: string, options: BuildOptions): Promise<[string, string]> {
  const common = { absWorkingDir: ROOT, bundle: true, platform: "node", format: "esm" } as const;
  const { outputFiles } = await build({ ...common, ...options, entryPoints: [source], write: false }).finally(stop);
  return [source.replace(/\.ts$/u, ".bundle.js"), outputFiles![0]!.text];
}

/** Returns a source in which the import of `name.ts` leads to `name.bundle.js`. */
function importingBundle(source: string, name: string): [string, string] {
  const text = readFileSync(`${ROOT}/${source}`, "utf8");
  if (!text.includes(`/${name}.ts"`)) throw new Error(`${source} does not import ${name}.ts, which JSR gets bundled`);
  return [source, text.replace(`/${name}.ts"`, `/${name}.bundle.js"`)];
}

/** Bundles the loop. Deno pays for every module that a thread loads, and the loop has more than 150. */
async function loopFiles(): Promise<[string, string][]> {
  const loop = await bundled("src/worker/start.ts", {
    // Names stay, for stack traces.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 160,
    banner: { js: '// @ts-self-types="./start.ts"' },
  });
  const importers = ["src/worker/entry.ts", "src/worker/main.ts"].map((path) => importingBundle(path, "start"));
  return [loop, ...importers];
}

/**
 * Bundles the code that needs `kubernetes-models`, and makes it compute that package's specifiers. `deno add` fetches
 * whatever a literal import leads to, even a dynamic import or one of types, and only one command needs this package.
 * Deno fetches an `npm:` specifier when the command runs. JSR's npm tarball uses the project's own `node_modules`.
 */
async function manifestsFiles(): Promise<[string, string][]> {
  const range = rangesOf(await readConfig(), [MODELS])[MODELS];
  const [path, text] = await bundled("src/kubernetes/manifests/manifests.ts", {
    external: [MODELS],
    plugins: [ONE_FOLDER],
    banner: {
      js: `const MODELS = import.meta.url.includes("/node_modules/") ? "${MODELS}" : "npm:${MODELS}@${range}";`,
    },
  });
  const computed = text.replaceAll(
    new RegExp(`^import (\\{[^}]*\\}) from "${MODELS}(.*)";$`, "gm"),
    (_whole, names, subpath) => `const ${names.replaceAll(" as ", ": ")} = await import(MODELS + "${subpath}");`,
  );
  const importer = importingBundle("src/cli/commands/manifests.ts", "manifests");
  return [[path, computed], importer];
}

/** Returns the files that JSR gets besides or in place of the repository's, by path. */
export async function jsrFiles(): Promise<Map<string, string>> {
  return new Map([...await loopFiles(), ...await manifestsFiles(), ...await rewrittenPages(await findRepository())]);
}

/** Copies the repository into a temporary folder, in which `deno publish` sends that package. */
export async function stageJsr(): Promise<Disposable & { readonly cwd: string }> {
  const { ok, stdout, stderr } = await capture("git", ["ls-files", "-z"]);
  if (!ok) throw new Error(`Cannot list the files to publish:\n${stderr}`);
  const cwd = await Deno.makeTempDir({ prefix: "democracy_jsr_" });
  for (const path of stdout.split("\0")) {
    if (path !== "" && existsSync(`${ROOT}/${path}`)) cpSync(`${ROOT}/${path}`, `${cwd}/${path}`);
  }
  for (const [path, text] of await jsrFiles()) writeFileSync(`${cwd}/${path}`, text);
  return { cwd, [Symbol.dispose]: () => rmSync(cwd, { recursive: true }) };
}
