/**
 * The documentation that the packages ship. Files keep their paths, so relative links still resolve.
 *
 * @module
 */

import { dirname } from "node:path";
import { ROOT } from "../harness/process.ts";

/** Every `README.md` below these folders is a chapter. */
export const CHAPTER_FOLDERS: readonly string[] = ["src", "scripts", "tests"];

/** Every file in this folder is a chapter too. */
export const PAGES = "docs";

/** Other files that readers of the chapters need. `publish.include` in `deno.json` lists them for JSR. */
export const ATTACHMENTS: readonly string[] = [
  "LICENSE",
  "CHANGELOG.md",
  "scripts/image/Dockerfile",
  "scripts/image/Dockerfile.dockerignore",
  "scripts/operations/grafana.json",
];

async function* chaptersIn(folder: string): AsyncGenerator<string> {
  for await (const { name, isDirectory } of Deno.readDir(`${ROOT}/${folder}`)) {
    if (isDirectory && name !== "node_modules") yield* chaptersIn(`${folder}/${name}`);
    else if (name === "README.md") yield `${folder}/${name}`;
  }
}

/** The paths of the README and its chapters, relative to the root. */
export async function chapterPaths(): Promise<string[]> {
  const found = await Promise.all(CHAPTER_FOLDERS.map((folder) => Array.fromAsync(chaptersIn(folder))));
  const pages = await Array.fromAsync(Deno.readDir(`${ROOT}/${PAGES}`), ({ name }) => `${PAGES}/${name}`);
  return ["README.md", ...[...pages, ...found.flat()].sort()];
}

/** The paths of the chapters and their attachments. */
export async function documentPaths(): Promise<string[]> {
  return [...await chapterPaths(), ...ATTACHMENTS];
}

/** Copies the documentation into a package folder. */
export async function copyDocuments(folder: string): Promise<void> {
  for (const path of await documentPaths()) {
    await Deno.mkdir(dirname(`${folder}/${path}`), { recursive: true });
    await Deno.copyFile(`${ROOT}/${path}`, `${folder}/${path}`);
  }
}
