/**
 * Imports a driver. The copy of the witness's thread that the npm package embeds replaces this file (see
 * scripts/npm/loaders.ts).
 *
 * @module
 */

/** The name is a variable, so that neither Deno nor a bundler looks for the package in advance. */
export const importPackage = (name: string): Promise<unknown> =>
  import(/* webpackIgnore: true */ /* @vite-ignore */ name);
