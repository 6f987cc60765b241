/**
 * The input of the npm package: modules to bundle, their declarations, and the packages to inline. A release takes the
 * modules and declarations from dnt (see dnt.ts). Other builds take the sources as they are and the declarations of
 * `deno pack`, so that they need no registry but npm.
 *
 * @module
 */

import { mustRun, ROOT } from "../../support/base/process.ts";
import type { Config } from "../../support/base/config.ts";
import { INLINED, type Packages, rangesOf } from "./manifest.ts";
import { NESTED, NPM, packingDeno } from "../../support/base/runtimes.ts";

/** Where the modules are. The paths are absolute, and each folder but `packages` has the repository's layout. */
export interface Modules {
  /** The folder of the modules. */
  readonly code: string;
  /** The extension that the modules have there. */
  readonly extension: ".ts" | ".js";
  /** The folder of the TypeScript files that the modules' source maps name. */
  readonly sources: string;
  /** The `node_modules` that has {@linkcode INLINED}. */
  readonly packages: string;
}

/** Makes the input in an empty folder under the root. `declarations` is the folder of the declarations. */
export type Transform = (config: Config, folder: string) => Promise<Modules & { readonly declarations: string }>;

/** Returns the sources as they are, with the `node_modules` that has the packages to inline. */
export function sourcesWith(packages: string): Modules {
  return { code: ROOT, extension: ".ts", sources: ROOT, packages };
}

/** Installs {@linkcode INLINED} and `others` in a folder, without their scripts. Resolves to its `node_modules`. */
export async function installInlined(config: Config, folder: string, others: Packages = {}): Promise<string> {
  const packages = Object.entries({ ...rangesOf(config, INLINED), ...others }).map((each) => each.join("@"));
  const flags = ["--prefix", folder, "--no-save", "--no-fund", "--no-audit", "--no-package-lock", "--ignore-scripts"];
  const pin = config.minimumDependencyAge === undefined ? [] : [`--before=${config.minimumDependencyAge}`];
  await mustRun(NPM, ["install", ...flags, ...pin, ...NESTED, ...packages], { cwd: folder });
  return `${folder}/node_modules`;
}

/** Makes the input without JSR. */
export const withDenoPack: Transform = async (config, folder) => {
  console.log("build:npm: generating types with deno pack");
  await mustRun(await packingDeno(), ["pack", "--allow-dirty", "--no-source-maps", "--output", `${folder}/packed.tgz`]);
  // Git for Windows has GNU tar, which takes a drive letter for a host.
  await mustRun("tar", ["-xzf", "packed.tgz"], { cwd: folder });
  return { ...sourcesWith(await installInlined(config, folder)), declarations: `${folder}/package` };
};
