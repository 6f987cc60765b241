/**
 * Loads a driver with `require`, where `import()` is too slow or has no file to search from.
 *
 * @module
 */

import process from "node:process";
import { watchBlocks } from "../../base/blocks.ts";
import { builtin } from "../../base/builtin.ts";
import { isGranted } from "../../base/permission.ts";
import { importPackage } from "./import_package.ts";

declare const __filename: string | undefined;

/**
 * Returns the possible locations of the file that contains this code, the likeliest first. There are several because in
 * a bundle, `import.meta.url` can be missing, or be a path on the build machine.
 */
export function ownFiles(): string[] {
  const files = [import.meta.url, typeof __filename === "string" ? __filename : undefined, process.argv[1]];
  return files.filter((file) => file !== undefined);
}

/**
 * Requires a package relative to each of `files` in turn, and returns the first success. Otherwise throws the first
 * error.
 */
export function requirePackage(name: string, files: readonly string[]): unknown {
  const errors: unknown[] = [];
  for (const file of files) {
    try {
      return builtin("node:module").createRequire(file)(name);
    } catch (error) {
      errors.push(error);
    }
  }
  throw errors[0];
}

/**
 * Imports a package. `import()` can take twenty turns of the event loop, which is long if the application keeps
 * blocking the loop. So after the first blocked turn, this also tries the synchronous `require`.
 */
export function importDespiteBlocks(name: string): Promise<unknown> {
  // Without this permission, `require` would make Deno prompt the user while it searches for the package.
  if (!isGranted({ name: "read" })) return importPackage(name);
  return new Promise((resolve, reject) => {
    const endWatch = watchBlocks(() => {
      endWatch();
      try {
        resolve(requirePackage(name, ownFiles()));
      } catch {
        // The import goes on, and gives the reason if it fails too.
      }
    });
    importPackage(name).then(resolve, reject).finally(endWatch);
  });
}
