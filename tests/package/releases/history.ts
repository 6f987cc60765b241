/**
 * The sources of a release, from the git history.
 *
 * @module
 */

import { pathToFileURL } from "node:url";
import { capture, mustRun } from "../../../support/base/process.ts";
import { type Folder, temporaryFolder } from "../../repository_copy.ts";

/** Returns why this checkout lacks the releases, if so. */
export async function whyNoHistory(): Promise<string | undefined> {
  const { ok, stdout } = await capture("git", ["rev-parse", "--is-shallow-repository"]);
  if (!ok) return "this is not a git checkout";
  return stdout.trim() === "true" ? 'the clone is shallow; run "git fetch --unshallow"' : undefined;
}

/** Unpacks these paths of a commit, or all. */
export async function treeOf(commit: string, ...paths: string[]): Promise<Folder> {
  const tree = temporaryFolder();
  await mustRun("git", ["archive", "--output", `${tree.cwd}/tree.tar`, commit, ...paths]);
  await mustRun("tar", ["-xf", "tree.tar"], tree);
  return tree;
}

/** Imports these modules of a commit's `src`, such as `jobs/mod`, and returns all their exports. */
export async function loadRelease(commit: string, ...modules: string[]) {
  using tree = await treeOf(commit, "src");
  const load = (path: string) => import(pathToFileURL(`${tree.cwd}/src/${path}.ts`).href);
  return Object.assign({}, ...await Promise.all(modules.map(load)));
}
