/**
 * Generates the npm `package.json` from `deno.json`.
 *
 * @module
 */

import { capture, ROOT } from "../harness/process.ts";
import { CHAPTER_FOLDERS } from "./documents.ts";

/** The fields of `deno.json` that the package uses. */
export interface Config {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly exports: Readonly<Record<string, string>>;
}

/** Version ranges by package name. */
export type Packages = Readonly<Record<string, string>>;

/** The package's directories for bundles and type declarations. */
export const CODE = "dist";
export const TYPES = "types";

/** The license file for inlined packages. */
export const LICENSES = "THIRD_PARTY_LICENSES";

/** Optional peer dependencies and their tested versions. See src/manifests/mod.ts for the rationale. */
const OPTIONAL_PEERS: Packages = { "kubernetes-models": "^4.5 || ^5" };

/** The environment variable that gives the repository URL in a checkout without a remote. */
export const REPOSITORY_VARIABLE = "DEMOCRACY_REPOSITORY";

/** Reads `deno.json`. */
export async function readConfig(): Promise<Config> {
  return JSON.parse(await Deno.readTextFile(`${ROOT}/deno.json`));
}

/** Converts a git remote to its web URL. Returns undefined if it has none. */
export function repositoryPage(remote: string): string | undefined {
  const found =
    /^(?:https?:\/\/|git\+https:\/\/|ssh:\/\/|git:\/\/)?(?:[^@/]+@)?([^/:@]+\.[^/:@]+)(?::\d+)?[/:]([^:]+?)(?:\.git)?\/?$/
      .exec(remote.trim());
  return found === null || remote.startsWith(".") ? undefined : `https://${found[1]}/${found[2]}`;
}

/** Returns the repository URL from the environment variable or the `origin` remote. */
export async function findRepository(): Promise<string | undefined> {
  const said = Deno.env.get(REPOSITORY_VARIABLE);
  if (said !== undefined && said !== "") return repositoryPage(said);
  const { ok, stdout } = await capture("git", ["remote", "get-url", "origin"]);
  return ok ? repositoryPage(stdout) : undefined;
}

/**
 * Returns an entry point's file name in {@linkcode CODE}. The worker is an `.mjs` file so that any bundler can copy it.
 * Its name is distinctive, because a bundled library looks for it among the application's own files.
 */
export function fileOf(entry: string): string {
  if (entry === ".") return "mod.js";
  return entry === "./worker" ? "democracy-worker.mjs" : `${entry.slice(2)}.js`;
}

function targetOf([entry, source]: [string, string]) {
  const types = `./${TYPES}/${source.replace("./", "").replace(/\.ts$/, ".d.ts")}`;
  const file = `./${CODE}/${fileOf(entry)}`;
  // `default` must come last. Without it `require` fails, even though Node 20.19 and later can require ES modules.
  return [entry, {
    types,
    import: file,
    default: file,
  }];
}

/** Returns the manifest without its dependencies. */
export function manifestOf({ name, version, license, exports }: Config, repository: string | undefined) {
  const place = repository === undefined ? {} : {
    homepage: `${repository}#readme`,
    repository: { type: "git", url: `git+${repository}.git` },
    bugs: { url: `${repository}/issues` },
  };
  return {
    name,
    version,
    description: "Leader election among processes over UDP, with leases and fencing tokens, without a lock server",
    keywords: ["leader", "election", "lease", "fencing", "cluster", "udp", "distributed"],
    license,
    ...place,
    type: "module",
    // Programs and workers run on load. Everything else can be tree-shaken.
    sideEffects: ["./dist/cli.js", "./dist/democracy-worker.mjs", "./dist/guard.mjs"],
    main: `./${CODE}/mod.js`,
    types: `./${TYPES}/mod.d.ts`,
    exports: { ...Object.fromEntries(Object.entries(exports).map(targetOf)), "./package.json": "./package.json" },
    bin: { democracy: `./${CODE}/cli.js` },
    files: [CODE, TYPES, ...CHAPTER_FOLDERS, "CHANGELOG.md", LICENSES],
    engines: { node: ">=20.19.0" },
    publishConfig: { access: "public", provenance: true },
    devDependencies: { "@types/node": "^20.19.0" },
  };
}

/** Returns the manifest's dependency fields for the imports that the builder found. */
export function dependenciesOf(imported: Packages, inlined: readonly string[]) {
  const names = Object.keys(OPTIONAL_PEERS);
  const others = [...names, ...inlined];
  return {
    dependencies: Object.fromEntries(Object.entries(imported).filter(([name]) => !others.includes(name))),
    peerDependencies: OPTIONAL_PEERS,
    peerDependenciesMeta: Object.fromEntries(names.map((name) => [name, { optional: true }])),
  };
}
