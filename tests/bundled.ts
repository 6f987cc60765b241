/**
 * Gives a test's programs the library as npm ships it, without building the whole package.
 *
 * @module
 */

import { bundle } from "../scripts/npm/bundle.ts";
import { readConfig } from "../support/base/config.ts";
import { rangesOf } from "../scripts/npm/manifest.ts";
import { sourcesWith } from "../scripts/npm/modules.ts";
import { installPackages } from "../support/harness/packages.ts";

/** The packages that the bundle of the library and of each entry point contains. */
const INLINED = { library: ["@logtape/logtape", "devalue"], jobs: ["croner"], witness: [] };

/**
 * Returns a temporary folder with `packages` installed, and with the library and one more entry point in its subfolder
 * `package`. It is removed at exit.
 */
export async function installBundle(entry: "jobs" | "witness", packages: readonly string[] = []): Promise<string> {
  const folder = await Deno.makeTempDir({ prefix: `${entry}-` });
  globalThis.addEventListener("unload", () => Deno.removeSync(folder, { recursive: true }));
  const inlined = Object.entries(rangesOf(await readConfig(), [...INLINED.library, ...INLINED[entry]]));
  await installPackages(folder, [...inlined.map((each) => each.join("@")), ...packages]);
  const entries = { ".": "./mod.ts", "./worker": "./src/worker/main.ts", [`./${entry}`]: `./src/${entry}/mod.ts` };
  await bundle(entries, sourcesWith(`${folder}/node_modules`), `${folder}/package`);
  await Deno.writeTextFile(`${folder}/package/package.json`, '{ "type": "module" }');
  return folder;
}
