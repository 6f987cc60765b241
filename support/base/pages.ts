/**
 * The pages of the documentation.
 *
 * @module
 */

import { readdir } from "node:fs/promises";
import { sep } from "node:path";
import { ROOT } from "./process.ts";

/** The folder of the manual. Every Markdown file in it is a page. */
export const MANUAL = "docs";

/** The pages for contributors, which the manual links to. */
export const GUIDES: readonly string[] = ["src/README.md", "tests/README.md"];

/** The paths of the README, the manual and the guides, relative to the root. */
export async function pagePaths(): Promise<string[]> {
  const names = await readdir(`${ROOT}/${MANUAL}`, { recursive: true });
  const manual = names.map((name) => `${MANUAL}/${name.replaceAll(sep, "/")}`);
  return ["README.md", ...manual.filter((path) => path.endsWith(".md")).sort(), ...GUIDES];
}
