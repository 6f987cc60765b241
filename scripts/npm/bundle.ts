/**
 * Bundles the npm package into one module per thread, which halves startup time and saves 10 MB. Source maps keep stack
 * traces pointing at the source. The CommonJS forms and `testing` go without, because their maps would repeat the others.
 *
 * - `mod.js`: the library and the parts of {@linkcode INLINED} that it uses.
 * - `democracy-worker.mjs`: the election thread. It imports nothing, so a bundler can copy it anywhere.
 * - `democracy-loop.cjs`: the same code, for `isolation: "none"` and for Node, whose workers take 0.4 MB less without
 *   the ES module loader. The library also embeds it in case a bundler omits both files.
 * - `democracy-*-thread.mjs`: the threads that call a witness while the main thread is blocked. The entry points of the
 *   witnesses embed them too, and `mod.js` does not.
 * - `guard.mjs`: the process between a member and the command of `democracy exec`.
 * - The companion entry points. They import the library's exports from it and share some chunks with each other.
 * - A CommonJS form of the library and of each companion.
 *
 * @module
 */

import { build, type BuildOptions, type OutputFile, type Plugin, stop } from "esbuild";
import { basename, dirname, parse, relative, resolve, sep } from "node:path";
import { ROOT } from "../../tests/support/harness/process.ts";
import { BUILTINS } from "./builtins.ts";
import { IN_EMBEDDED_THREAD, loadersOf, LOOP, LOOP_FOOTER, WITNESS_THREADS } from "./loaders.ts";
import { commonJsForm } from "./commonjs.ts";
import { DEPENDENCIES, fileOf, INLINED, OPTIONAL_PEERS, POLYFILL } from "./manifest.ts";
import { POLYFILL_TEXT } from "./old_node.ts";

const GUARD = { file: "guard.mjs", source: "src/cli/exec/guard.ts" };
const UNMAPPED = fileOf("./testing");

const COMMON = {
  absWorkingDir: ROOT,
  bundle: true,
  platform: "node",
  format: "esm",
  target: "node20",
  legalComments: "none",
  sourcemap: "linked",
  sourcesContent: false,
  write: false,
  logLevel: "warning",
} as const satisfies BuildOptions;

/**
 * A process keeps the text of its modules in memory. The library keeps its names, which applications see in stack
 * traces. Lines stay short, because Node prints the line of an uncaught error.
 */
const LIBRARY = { minifyWhitespace: true, minifySyntax: true, lineLimit: 160 } satisfies BuildOptions;
const THREAD = { ...LIBRARY, minifyIdentifiers: true, plugins: [BUILTINS] } satisfies BuildOptions;
const WITNESS_THREAD = { ...LIBRARY, sourcemap: false, banner: { js: `import "./${POLYFILL}.js";` } };
const SCRIPT = {
  ...THREAD,
  entryPoints: { [LOOP.name]: LOOP.source },
  format: "cjs",
  outExtension: { ".js": ".cjs" },
  banner: { js: `"use strict";${POLYFILL_TEXT}` },
} satisfies BuildOptions;

const GUARD_ENTRY_TEXT = `
  export function guardEntry() {
    return new URL("./${GUARD.file}", import.meta.url).href;
  }`;

/** With a literal name, which an application's bundler can follow. */
const NEST_LOADER_TEXT = 'export const loadCore = () => import("@nestjs/core");';

/** Replaces the contents of modules, given by root-relative path. */
function replacing(texts: Readonly<Record<string, string>>): Plugin {
  return {
    name: "replacing",
    setup({ onLoad }) {
      for (const [path, contents] of Object.entries(texts)) {
        const filter = new RegExp(`/${path}$`.replaceAll(".", "\\.").replaceAll("/", "[\\\\/]"));
        onLoad({ filter, namespace: "file" }, () => ({ contents, loader: "js", resolveDir: ROOT }));
      }
    },
  };
}

/** Returns the values that a module re-exports, by source path. */
export function sharedNames(text: string): Map<string, string[]> {
  const shared = new Map<string, string[]>();
  for (const [, names = "", path = ""] of text.matchAll(/^export \{([^}]*)\} from "(\.[^"]*)"/gm)) {
    const values = names.split(",").map((name) => name.trim()).filter((name) => /^[A-Z]\w*$/i.test(name));
    if (values.length > 0) shared.set(resolve(ROOT, path), values);
  }
  return shared;
}

/**
 * Imports the library's exports from its bundle, so that each class exists once and `instanceof` works across entry
 * points.
 */
function sharing(shared: ReadonlyMap<string, readonly string[]>): Plugin {
  const library = `./${fileOf(".")}`;
  return {
    name: "sharing",
    setup({ onLoad, onResolve }) {
      // Allow tree shaking, because some companions never use the library.
      const sideEffects = false;
      onResolve({ filter: /^\.{1,2}\// }, ({ path, importer, namespace }) => {
        if (namespace === "shared") return { path, external: true, sideEffects };
        const target = resolve(dirname(importer), path);
        // esbuild writes this path into the package.
        const portable = relative(ROOT, target).replaceAll(sep, "/");
        return shared.has(target) ? { path: portable, namespace: "shared", sideEffects } : undefined;
      });
      onResolve({ filter: /\?own$/ }, ({ path }) => ({ path: path.slice(0, -"?own".length), sideEffects }));
      onLoad({ filter: /./, namespace: "shared" }, ({ path }) => ({
        // An explicit export takes precedence over `export *`.
        contents: `export * from ${JSON.stringify(`${resolve(ROOT, path)}?own`)};
          export { ${shared.get(resolve(ROOT, path))?.join(", ")} } from "${library}";`,
        resolveDir: ROOT,
      }));
    },
  };
}

function isOf(specifier: string, packages: readonly string[]): boolean {
  return packages.some((name) => specifier === name || specifier.startsWith(`${name}/`));
}

/** Leaves the manifest's packages external, and refuses one that is neither there nor inlined. */
const INLINING: Plugin = {
  name: "inlining",
  setup({ onResolve }) {
    onResolve({ filter: /^[^./]/ }, ({ path, kind, importer }) => {
      const isOwn = kind !== "entry-point" && !importer.split(sep).includes("node_modules");
      if (!isOwn || isOf(path, INLINED)) return undefined;
      if (path.startsWith("node:") || isOf(path, [...DEPENDENCIES, ...Object.keys(OPTIONAL_PEERS)])) {
        return { path, external: true };
      }
      return { errors: [{ text: `Add ${path} to DEPENDENCIES or INLINED in scripts/npm/manifest.ts` }] };
    });
  },
};

async function loopText(): Promise<string> {
  const { outputFiles } = await build({ ...COMMON, ...SCRIPT, sourcemap: false });
  return outputFiles[0]?.text ?? "";
}

/** Returns the texts of the witnesses' threads as scripts that import nothing, by name. */
async function witnessScripts(): Promise<Record<string, string>> {
  const plugins = [replacing(IN_EMBEDDED_THREAD), BUILTINS];
  const options = { ...COMMON, ...THREAD, plugins, format: "iife", sourcemap: false } satisfies BuildOptions;
  const texts = Object.entries(WITNESS_THREADS).map(async ([name, at]) => {
    const entryPoints = [`${at}/thread_main.ts`];
    const { outputFiles } = await build({ ...options, entryPoints, define: { "import.meta.url": "undefined" } });
    return [name, `"use strict";${outputFiles[0]!.text}`];
  });
  return Object.fromEntries(await Promise.all(texts));
}

/** Writes a bundle or its source map. `up` leads from the bundles' folder to the root. */
async function writeOutput(file: OutputFile, up: string): Promise<void> {
  const name = basename(file.path);
  if (name === `${UNMAPPED}.map`) return;
  const text = name === UNMAPPED ? file.text.replace(/^\/\/# sourceMappingURL=.*\n/m, "") : withNearSources(file, up);
  await Deno.writeTextFile(file.path, text);
}

/** Rewrites source map paths as if `src` were next to the code, regardless of the package's location. */
function withNearSources({ path, text }: OutputFile, up: string): string {
  if (!path.endsWith(".map")) return text;
  const map: { sources: string[] } = JSON.parse(text);
  return JSON.stringify({ ...map, sources: map.sources.map((each) => each.replace(up, "../")) });
}

/**
 * Bundles the entry points into a folder under the root.
 *
 * @param packages The directory in which {@linkcode INLINED} are installed.
 */
export async function bundle(
  entries: Readonly<Record<string, string>>,
  packages: string,
  folder: string,
): Promise<void> {
  const { ".": library = "", "./worker": worker = "", ...companions } = entries;
  const output = { ...COMMON, nodePaths: [packages], outdir: folder };
  const entriesOfThreads = replacing({
    ...loadersOf(await loopText(), await witnessScripts()),
    "src/cli/exec/guard_entry.ts": GUARD_ENTRY_TEXT,
    "src/nestjs/load.ts": NEST_LOADER_TEXT,
  });
  const outExtension = { ".js": ".mjs" };
  const shared = sharedNames(await Deno.readTextFile(resolve(ROOT, library)));
  const named = Object.entries(companions).map(([entry, source]) => [fileOf(entry).replace(/\.js$/, ""), source]);
  const threads = Object.entries(WITNESS_THREADS).map(([out, at]) => ({ in: `${at}/thread_main.ts`, out }));
  try {
    const built = await Promise.all([
      build({
        ...output,
        entryPoints: { mod: library },
        ...LIBRARY,
        plugins: [entriesOfThreads, BUILTINS, INLINING],
      }),
      build({ ...output, entryPoints: { [parse(fileOf("./worker")).name]: worker }, outExtension, ...THREAD }),
      build({ ...output, ...SCRIPT, footer: { js: LOOP_FOOTER } }),
      build({ ...output, entryPoints: threads, outExtension, ...WITNESS_THREAD }),
      build({ ...output, entryPoints: { guard: GUARD.source }, outExtension }),
      build({
        ...output,
        entryPoints: Object.fromEntries(named),
        splitting: true,
        plugins: [sharing(shared), entriesOfThreads, INLINING],
      }),
    ]);
    await Deno.mkdir(folder, { recursive: true });
    const up = "../".repeat(folder.slice(ROOT.length).split("/").length - 1);
    const files = built.flatMap(({ outputFiles }) => outputFiles);
    for (const file of files) await writeOutput(file, up);
    const entryPoints = files.map(({ path }) => path).filter((path) => path.endsWith(".js"));
    await build({ ...output, ...commonJsForm(), entryPoints, sourcemap: false, write: true });
  } finally {
    await stop();
  }
}
