/**
 * Runs a module of this library in a separate process.
 *
 * @module
 */

import process from "node:process";
import { fileURLToPath } from "node:url";

/** The arguments with which this runtime runs the module at `url`. */
export function scriptArguments(url: string): string[] {
  return "deno" in process.versions ? ["run", "--quiet", "--no-config", "--allow-all", url] : [fileURLToPath(url)];
}
