/**
 * Temporary folders for commands that write into the repository.
 *
 * @module
 */

import { cpSync } from "node:fs";
import config from "../deno.json" with { type: "json" };
import { ROOT } from "../support/base/process.ts";

/** A working directory that is removed on disposal. */
export interface Folder extends Disposable {
  readonly cwd: string;
}

/** Creates an empty folder. */
export function temporaryFolder(): Folder {
  const cwd = Deno.makeTempDirSync({ prefix: "democracy_readme_" });
  return { cwd, [Symbol.dispose]: () => Deno.removeSync(cwd, { recursive: true }) };
}

/** Copies the sources, scripts, tests and documents, without any build output. */
export function repositoryCopy(): Folder {
  const copy = temporaryFolder();
  for (
    const path of new Set([
      ...config.publish.include.map((pattern) => pattern.split("/")[0]),
      "support",
      "package.json",
      ".gitignore",
    ])
  ) {
    cpSync(`${ROOT}/${path}`, `${copy.cwd}/${path}`, { recursive: true });
  }
  return copy;
}
