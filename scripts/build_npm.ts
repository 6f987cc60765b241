/**
 * `deno task build:npm`: packs the npm package into `./npm`: one ES module for each thread, types, and a manifest.
 *
 * @module
 */

import { readdirSync, rmSync, statSync } from "node:fs";
import { mustRun, ROOT } from "./harness/process.ts";
import { NPM } from "./npm/runtimes.ts";
import { bundle, INLINED } from "./npm/bundle.ts";
import { buildDeclarations, copyDeclarations } from "./npm/declarations.ts";
import { copyDocuments } from "./npm/documents.ts";
import {
  CODE,
  dependenciesOf,
  findRepository,
  LICENSES,
  manifestOf,
  type Packages,
  readConfig,
} from "./npm/manifest.ts";

/** Where packages are built; not in version control. */
export const OUTPUT: string = `${ROOT}/npm`;

const PACKAGE = `${OUTPUT}/package`;
const BUILDER = `${OUTPUT}/builder`;
/** The files and folders that determine the package's code. */
const SOURCES = ["deno.json", "mod.ts", "src", "scripts/build_npm.ts", "scripts/npm"];

async function emptied(path: string): Promise<void> {
  try {
    await Deno.remove(path, { recursive: true });
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
  await Deno.mkdir(path, { recursive: true });
}

/** Installs the packages to inline and returns their directory. */
async function fetchInlined(imported: Packages): Promise<string> {
  const packages = INLINED.map((name) => `${name}@${imported[name]}`);
  const flags = ["--prefix", BUILDER, "--no-save", "--no-fund", "--no-audit", "--no-package-lock", "--ignore-scripts"];
  await mustRun(NPM, ["install", ...flags, ...packages]);
  return `${BUILDER}/node_modules`;
}

/** Collects the required attributions and licenses of inlined packages. */
async function licensesIn(folder: string): Promise<string> {
  const texts = await Promise.all(INLINED.map(async (name) => {
    const { version, license } = JSON.parse(await Deno.readTextFile(`${folder}/${name}/package.json`));
    return `${name} ${version} (${license})\n\n${await Deno.readTextFile(`${folder}/${name}/LICENSE`)}`;
  }));
  return texts.join(`\n${"-".repeat(80)}\n\n`);
}

async function tarballPath(): Promise<string> {
  const { name, version } = await readConfig();
  return `${OUTPUT}/${name.slice(1).replace("/", "-")}-${version}.tgz`;
}

/** Builds the package; resolves to the path of its tarball. */
export async function buildNpm(): Promise<string> {
  const [config, repository] = await Promise.all([readConfig(), findRepository()]);
  const tarball = await tarballPath();
  // An interrupted build must not look current.
  rmSync(tarball, { force: true });
  await Promise.all([PACKAGE, BUILDER].map(emptied));
  const { folder, imported } = await buildDeclarations(config, repository, BUILDER);
  await copyDeclarations(folder, config, PACKAGE);
  const packages = await fetchInlined(imported);
  await bundle(config.exports, packages, `${PACKAGE}/${CODE}`);
  await Deno.writeTextFile(`${PACKAGE}/${LICENSES}`, await licensesIn(packages));
  const manifest = { ...manifestOf(config, repository), ...dependenciesOf(imported, INLINED) };
  await Deno.writeTextFile(`${PACKAGE}/package.json`, JSON.stringify(manifest, null, 2) + "\n");
  await copyDocuments(PACKAGE);
  await mustRun(NPM, ["pack", "--pack-destination", OUTPUT], { cwd: PACKAGE });
  const { size } = await Deno.stat(tarball);
  console.log(`build:npm: ${tarball} (${(size / 1024).toFixed(1)} KiB)`);
  return tarball;
}

/** Returns the time of the latest change at or below `path`, in Unix ms. */
function lastChange(path: string): number {
  const stats = statSync(path);
  const names = stats.isDirectory() ? readdirSync(path) : [];
  return Math.max(stats.mtimeMs, ...names.map((name) => lastChange(`${path}/${name}`)));
}

/** Builds the package unless it is newer than its sources; resolves to the path of its tarball. */
export async function currentNpm(): Promise<string> {
  const tarball = await tarballPath();
  const built = statSync(tarball, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return SOURCES.every((path) => lastChange(`${ROOT}/${path}`) < built) ? tarball : await buildNpm();
}

if (import.meta.main) await buildNpm();
