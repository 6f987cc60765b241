/**
 * `deno task build:ui`: generates `src/ui/assets.ts` from `src/ui/page/`. The page is embedded in a module, because no
 * way of reading package files works on both JSR and npm.
 *
 * @module
 */

import { build, stop } from "esbuild";
import { ROOT } from "../support/base/process.ts";

const PAGE = `${ROOT}/src/ui/page`;
const ENTRY = "start.ts";
const ASSETS = `${ROOT}/src/ui/assets.ts`;

const TYPES: Readonly<Record<string, string>> = {
  css: "text/css; charset=utf-8",
  html: "text/html; charset=utf-8",
  js: "text/javascript; charset=utf-8",
  svg: "image/svg+xml",
};

const HEAD = `// deno-fmt-ignore-file -- generated code
/**
 * The files of the page. \`deno task build:ui\` generates this module from \`page/\`. Do not edit it.
 *
 * @module
 */

/** A file as it is served. */
export interface Asset {
  readonly type: string;
  readonly body: string;
}

/** All files, by name. */
export const ASSETS: Readonly<Record<string, Asset>> = {
`;

/** The scripts become one, because a mounted page has a single path, against which no import could resolve. */
async function compile(): Promise<string> {
  try {
    const { outputFiles } = await build({
      absWorkingDir: PAGE,
      entryPoints: [ENTRY],
      bundle: true,
      format: "esm",
      target: "es2022",
      tsconfigRaw: {},
      write: false,
    });
    return outputFiles[0]!.text;
  } finally {
    await stop();
  }
}

/** The text of `src/ui/assets.ts`. */
export async function makeAssets(): Promise<string> {
  const names = await Array.fromAsync(Deno.readDir(PAGE), ({ name }) => name);
  let text = HEAD;
  for (const name of names.sort()) {
    const isScript = name.endsWith(".ts");
    if (isScript && name !== ENTRY) continue;
    const served = isScript ? name.replace(/ts$/, "js") : name;
    const body = isScript ? await compile() : await Deno.readTextFile(`${PAGE}/${name}`);
    const type = TYPES[served.replace(/^.*\./, "")];
    if (type === undefined) throw new TypeError(`Cannot build the page: "${name}" has an unknown file type`);
    text += `  ${JSON.stringify(served)}: {\n    type: ${JSON.stringify(type)},\n    body:\n      ${
      JSON.stringify(body)
    },\n  },\n`;
  }
  return `${text}};\n`;
}

if (import.meta.main) {
  await Deno.writeTextFile(ASSETS, await makeAssets());
  console.log(`Wrote ${ASSETS}`);
}
