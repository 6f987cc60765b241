/**
 * Fills the `node_modules` of a test's project, where the install itself is not the subject.
 *
 * Deno installs the packages. It links their files from its cache, and needs a tenth of npm's processor time even if
 * that cache is empty. So a test must not edit those files.
 *
 * @module
 */

import { existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { readConfig } from "../base/config.ts";
import { mustRun } from "../base/process.ts";
import { rowOf } from "../base/versions.ts";

/** The package's folder in a project. */
export const PACKAGE = "node_modules/@polis/democracy";

/**
 * Splits `name`, `name@range` or `alias@npm:name@range` into the key and the value of a dependency. A bare name means the
 * latest release. Its range comes from the table, because for `*` Deno would take an older one that another package needs.
 */
function dependencyOf(specifier: string): [string, string] {
  const at = specifier.indexOf("@", 1);
  return at < 0 ? [specifier, rowOf(specifier)?.[0] ?? "*"] : [specifier.slice(0, at), specifier.slice(at + 1)];
}

/** Links each package of `from` that `to` lacks. */
export function linkPackages(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from)) {
    if (name.startsWith("@")) linkPackages(`${from}/${name}`, `${to}/${name}`);
    else if (!name.startsWith(".") && !existsSync(`${to}/${name}`)) {
      symlinkSync(`${from}/${name}`, `${to}/${name}`, "junction");
    }
  }
}

/** Makes `packages` the dependencies of the project in `folder`, and installs them without running their scripts. */
export async function installPackages(folder: string, packages: readonly string[]): Promise<void> {
  const path = `${folder}/package.json`;
  const manifest = existsSync(path) ? JSON.parse(await Deno.readTextFile(path)) : {};
  const dependencies = Object.fromEntries(packages.map(dependencyOf));
  await Deno.writeTextFile(path, JSON.stringify({ ...manifest, dependencies }));
  const { minimumDependencyAge } = await readConfig();
  const pin = minimumDependencyAge === undefined ? [] : [`--minimum-dependency-age=${minimumDependencyAge}`];
  await mustRun(Deno.execPath(), ["install", "--quiet", "--no-lock", ...pin], { cwd: folder });
  // npm lets a project import indirect dependencies too, and Prisma's generated code relies on that. Deno's own hoisted
  // layout would do the same, but it leaves out the aliases that Jest depends on.
  const indirect = `${folder}/node_modules/.deno/node_modules`;
  if (existsSync(indirect)) linkPackages(indirect, `${folder}/node_modules`);
}

/**
 * Unpacks a tarball of the package into the project in `folder`, and links its command.
 *
 * @param provide Puts the package's dependencies and `others` into the project. By default it installs them.
 */
export async function installWith(
  folder: string,
  tarball: string,
  others: readonly string[],
  provide: (folder: string, packages: readonly string[]) => Promise<void> = installPackages,
): Promise<void> {
  const [cwd, commands] = [`${folder}/${PACKAGE}`, `${folder}/node_modules/.bin`];
  mkdirSync(cwd, { recursive: true });
  await mustRun("tar", ["-xzf", tarball, "--strip-components=1"], { cwd });
  const { bin, dependencies } = JSON.parse(await Deno.readTextFile(`${cwd}/package.json`));
  await provide(folder, [...Object.entries(dependencies).map((each) => each.join("@")), ...others]);
  // This comes last, because Deno removes the commands that it has not installed.
  mkdirSync(commands, { recursive: true });
  symlinkSync(`${cwd}/${bin.democracy}`, `${commands}/democracy`);
}
