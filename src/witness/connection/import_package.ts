/**
 * Imports a driver. The npm package embeds the code of the witness's worker thread, and in that copy this file is
 * replaced (see scripts/npm/loaders.ts).
 *
 * @module
 */

/** The name is a variable, so that neither Deno nor a bundler looks for the package in advance. */
export const importPackage = (name: string): Promise<unknown> =>
  import(/* webpackIgnore: true */ /* @vite-ignore */ name);
