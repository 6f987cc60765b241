/**
 * Writes the modules that start the worker under another path.
 *
 * @module
 */

import { dirname } from "node:path";
import { LOOP } from "./loaders.ts";
import { CODE, commonJsOf, type Config, fileOf, FORMER_WORKERS } from "./manifest.ts";

/** Writes the worker's CommonJS entry, and its entries at the former paths, into the package's folder. */
export async function writeForwarders({ name }: Config, folder: string): Promise<void> {
  const script = `require("./${LOOP.name}.cjs").serveParent();\n`;
  await Deno.writeTextFile(`${folder}/${CODE}/${commonJsOf(fileOf("./worker"))}`, script);
  for (const path of FORMER_WORKERS) {
    await Deno.mkdir(dirname(`${folder}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${folder}/${path}`, `/** @deprecated Omit "workerUrl". */\nimport "${name}/worker";\n`);
  }
}
