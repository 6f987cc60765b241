/**
 * Adds `process.getBuiltinModule` in Node before 20.16 and 22.3. The bundles cannot hold a fallback themselves: an ES
 * module would have to import `node:module`, which takes Deno 15 ms in each thread. Export conditions select the
 * polyfill instead.
 *
 * @module
 */

import { type Config, fileOf, POLYFILL, polyfilledOf } from "./manifest.ts";

/** The polyfill, for a scope that has `require`. */
export const POLYFILL_TEXT =
  'process.getBuiltinModule ??= (id) => require("node:module").isBuiltin(id) ? require(id) : undefined;';

/** Writes the polyfill, and for each entry a module that loads it first, into the folder of the bundles. */
export async function writePolyfill({ exports }: Config, folder: string): Promise<void> {
  const load = `import "./${POLYFILL}.js";`;
  const files: Record<string, readonly string[]> = {
    [`${POLYFILL}.cjs`]: [POLYFILL_TEXT],
    [`${POLYFILL}.js`]: [
      'import { createRequire } from "node:module";',
      // A bundler may turn this module into CommonJS, which has no URL.
      "const require = (id) => createRequire(process.execPath)(id);",
      POLYFILL_TEXT,
    ],
  };
  for (const entry of Object.keys(exports)) {
    const exported = entry === "." ? ["*", "{ default }"] : ["*"];
    files[polyfilledOf(fileOf(entry))] = [load, ...exported.map((what) => `export ${what} from "./${fileOf(entry)}";`)];
  }
  for (const [name, lines] of Object.entries(files)) {
    await Deno.writeTextFile(`${folder}/${name}`, `${lines.join("\n")}\n`);
  }
  // The command starts by its path, past the conditions. The import joins the second line to keep the source map valid.
  const command = `${folder}/${fileOf("./cli")}`;
  await Deno.writeTextFile(command, (await Deno.readTextFile(command)).replace("\n", `\n${load}`));
}
