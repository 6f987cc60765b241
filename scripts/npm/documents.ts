/**
 * The documentation that the packages ship. Files keep their paths, so relative links still resolve. The
 * packages leave out `examples/`, so links into that folder are rewritten.
 *
 * @module
 */

import { dirname, posix } from "node:path";
import { pagePaths } from "../../support/base/pages.ts";
import { capture, ROOT } from "../../support/base/process.ts";

/** Other files that readers need. `publish.include` in `deno.json` lists them for JSR. */
export const ATTACHMENTS: readonly string[] = [
  "LICENSE",
  "CHANGELOG.md",
  "docs/web-page.png",
  "scripts/image/Dockerfile",
  "scripts/image/Dockerfile.dockerignore",
  "scripts/operations/democracy.rules.yaml",
  "scripts/operations/grafana.json",
];

/** The paths of the pages and their attachments. */
export async function documentPaths(): Promise<string[]> {
  return [...await pagePaths(), ...ATTACHMENTS];
}

/**
 * Rewrites a page's links into `examples/`.
 *
 * @param path The page's path from the root.
 * @param web The URL of the repository's root on the web. Without it, each link becomes its text and the file's path.
 */
export function withExampleLinks(path: string, text: string, web: string | undefined): string {
  return text.replaceAll(/\[([^[\]]*)\]\((?!\w+:)([^)\s]+)\)/gu, (whole, label, link) => {
    const target = posix.join(posix.dirname(path), link);
    if (!target.startsWith("examples/")) return whole;
    return web === undefined ? `${label} (\`${target}\` in the repository)` : `[${label}](${web}/${target})`;
  });
}

/** Returns the pages that differ in the packages, by path. Their links lead to this commit of `repository`. */
export async function rewrittenPages(repository: string | undefined): Promise<Map<string, string>> {
  const { ok, stdout } = await capture("git", ["rev-parse", "HEAD"]);
  const web = ok && repository !== undefined ? `${repository}/blob/${stdout.trim()}` : undefined;
  const pages = new Map<string, string>();
  for (const path of (await documentPaths()).filter((each) => each.endsWith(".md"))) {
    const text = await Deno.readTextFile(`${ROOT}/${path}`);
    const rewritten = withExampleLinks(path, text, web);
    if (rewritten !== text) pages.set(path, rewritten);
  }
  return pages;
}

/** Copies the documentation into a package folder. `repository` is its URL on the web, if that is known. */
export async function copyDocuments(folder: string, repository: string | undefined): Promise<void> {
  for (const path of await documentPaths()) {
    await Deno.mkdir(dirname(`${folder}/${path}`), { recursive: true });
    await Deno.copyFile(`${ROOT}/${path}`, `${folder}/${path}`);
  }
  for (const [path, text] of await rewrittenPages(repository)) await Deno.writeTextFile(`${folder}/${path}`, text);
}
