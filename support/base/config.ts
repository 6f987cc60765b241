/**
 * Reads `deno.json`, the source of the version, the exports and the dependencies.
 *
 * @module
 */

import { ROOT } from "./process.ts";

/** The fields of `deno.json` that the package uses. */
export interface Config {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly exports: Readonly<Record<string, string>>;
  readonly imports: Readonly<Record<string, string>>;
  /** The date that pins the packages. */
  readonly minimumDependencyAge?: string;
}

/** Reads `deno.json`. */
export async function readConfig(): Promise<Config> {
  return JSON.parse(await Deno.readTextFile(`${ROOT}/deno.json`));
}
