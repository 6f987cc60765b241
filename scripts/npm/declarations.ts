/**
 * Generates the npm package's type declarations and dependency list. Uses dnt if JSR is reachable, otherwise `deno
 * pack`. dnt also checks the sources against Node's types.
 *
 * @module
 */

import { dirname, posix } from "node:path";
import { capture, mustRun, ROOT } from "../harness/process.ts";
import { type Config, manifestOf, type Packages, TYPES } from "./manifest.ts";

/** dnt's build options, declared here because `@deno/dnt` cannot be resolved everywhere. */
export interface DntOptions {
  readonly entryPoints: { name: string; path: string }[];
  readonly outDir: string;
  readonly shims: Record<string, boolean>;
  readonly polyfills: false;
  readonly importMap: string;
  readonly scriptModule: false;
  readonly test: false;
  readonly skipSourceOutput: true;
  readonly declaration: "inline";
  readonly declarationMap: false;
  readonly typeCheck: "single";
  readonly compilerOptions: { target: "ES2022"; lib: string[]; noUncheckedIndexedAccess: boolean };
  readonly package: Omit<ReturnType<typeof manifestOf>, "exports" | "main" | "types" | "type" | "files" | "bin">;
}

interface Dnt {
  emptyDir(path: string): Promise<void>;
  build(options: DntOptions): Promise<void>;
}

/** A builder's output. */
export interface Built {
  /** The declarations directory, which mirrors the source layout. */
  readonly folder: string;
  readonly imported: Packages;
}

/**
 * Returns the dnt options. Polyfills are off: Node needs none, and they would be inserted before the CLI's `#!` line.
 */
export function dntOptions(config: Config, repository: string | undefined, outDir: string): DntOptions {
  // dnt uses its own layout. Only its declarations are kept.
  const { exports: _exports, main: _main, types: _types, type: _type, files: _files, bin: _bin, ...described } =
    manifestOf(config, repository);
  return {
    entryPoints: Object.entries(config.exports).map(([name, path]) => ({ name, path: posix.join(ROOT, path) })),
    outDir,
    shims: {},
    polyfills: false,
    importMap: `${ROOT}/deno.json`,
    scriptModule: false,
    test: false,
    skipSourceOutput: true,
    declaration: "inline",
    declarationMap: false,
    typeCheck: "single",
    compilerOptions: { target: "ES2022", lib: ["ESNext", "DOM", "DOM.Iterable"], noUncheckedIndexedAccess: true },
    package: described,
  };
}

/** Timeout for reaching JSR, in ms. */
const PROBE_TIMEOUT = 15_000;

/** Whether dnt can be fetched. JSR is not reachable everywhere. */
async function canHaveDnt(): Promise<boolean> {
  const { imports } = JSON.parse(await Deno.readTextFile(`${ROOT}/deno.json`));
  const args = ["info", "--json", imports["@deno/dnt"]];
  const { ok, stdout } = await capture(Deno.execPath(), args, { timeout: PROBE_TIMEOUT });
  return ok && !stdout.includes('"error":');
}

async function importedBy(folder: string): Promise<Packages> {
  return JSON.parse(await Deno.readTextFile(`${folder}/package.json`)).dependencies;
}

async function buildWithDnt(config: Config, repository: string | undefined, folder: string): Promise<Built> {
  const specifier = "@deno/dnt";
  const dnt: Dnt = await import(specifier);
  await dnt.emptyDir(folder);
  await dnt.build(dntOptions(config, repository, folder));
  return { folder: `${folder}/esm`, imported: await importedBy(folder) };
}

async function buildWithDenoPack(folder: string): Promise<Built> {
  await Deno.mkdir(folder, { recursive: true });
  const packed = `${folder}/packed.tgz`;
  await mustRun(Deno.execPath(), ["pack", "--allow-dirty", "--no-source-maps", "--output", packed]);
  await mustRun("tar", ["-xzf", packed, "-C", folder]);
  return { folder: `${folder}/package`, imported: await importedBy(`${folder}/package`) };
}

/** Builds the declarations in a folder under the root and logs which builder was used. */
export async function buildDeclarations(
  config: Config,
  repository: string | undefined,
  folder: string,
): Promise<Built> {
  if (await canHaveDnt()) {
    console.log("build:npm: generating types with dnt");
    return await buildWithDnt(config, repository, folder);
  }
  console.log("build:npm: JSR is unreachable, generating types with deno pack");
  return await buildWithDenoPack(folder);
}

/** Copies the declarations of these entries, and all that they import, into the package. */
export async function copyDeclarations(from: string, { exports }: Config, to: string): Promise<void> {
  const seen = new Set<string>();
  const copy = async (path: string): Promise<void> => {
    if (seen.has(path)) return;
    seen.add(path);
    const text = await Deno.readTextFile(`${from}/${path}`);
    const target = `${to}/${TYPES}/${path}`;
    await Deno.mkdir(dirname(target), { recursive: true });
    // The worker entry exports nothing but must still be a module.
    await Deno.writeTextFile(target, text === "" ? "export {};\n" : text);
    for (const [, specifier = ""] of text.matchAll(/\bfrom\s*"(\.{1,2}\/[^"]+)\.js"/g)) {
      await copy(posix.join(posix.dirname(path), `${specifier}.d.ts`));
    }
  };
  for (const source of Object.values(exports)) await copy(source.replace("./", "").replace(/\.ts$/, ".d.ts"));
}
