/**
 * Lays out the npm package's type declarations, which dnt or `deno pack` has generated.
 *
 * @module
 */

import { dirname, posix } from "node:path";
import type { Config } from "../../support/base/config.ts";
import { TYPES, typesOf } from "./manifest.ts";

/**
 * dnt marks a class that has private fields with `#private`, and `deno pack` does not. With the mark, no object of another
 * class fits the type, so a user's mock would compile against one build and not against the other.
 */
function withoutPrivateMarks(declarations: string): string {
  return declarations.replaceAll(/^[ \t]*#private;\r?\n/gm, "");
}

/**
 * Copies the declarations of these entries, and all that they import, into the package. They count as CommonJS, and each
 * entry gets an ES module that re-exports them. With two copies, a class of one form would not fit the other's type.
 */
export async function copyDeclarations(from: string, { exports }: Config, to: string): Promise<void> {
  const seen = new Set<string>();
  const copy = async (path: string): Promise<void> => {
    if (seen.has(path)) return;
    seen.add(path);
    const text = withoutPrivateMarks(await Deno.readTextFile(`${from}/${path}`));
    const target = `${to}/${TYPES}/${path}`;
    await Deno.mkdir(dirname(target), { recursive: true });
    // The worker entry exports nothing but must still be a module.
    await Deno.writeTextFile(target, text === "" ? "export {};\n" : text);
    for (const [, specifier = ""] of text.matchAll(/\bfrom\s*"(\.{1,2}\/[^"]+)\.js"/g)) {
      await copy(posix.join(posix.dirname(path), `${specifier}.d.ts`));
    }
  };
  for (const source of Object.values(exports)) {
    const path = source.replace("./", "").replace(/\.ts$/, ".d.ts");
    await copy(path);
    const specifier = `./${posix.basename(source, ".ts")}.js`;
    // From an ES module, the default export of CommonJS is the whole module.
    const named = /\w+ as default/.exec(await Deno.readTextFile(`${from}/${path}`)) ?? [];
    const lines = ["*", ...named.map((each) => `{ ${each} }`)].map((what) => `export ${what} from "${specifier}";\n`);
    await Deno.writeTextFile(`${to}/${typesOf(source)}.d.mts`, lines.join(""));
  }
  await Deno.writeTextFile(`${to}/${TYPES}/package.json`, '{ "type": "commonjs" }\n');
}
