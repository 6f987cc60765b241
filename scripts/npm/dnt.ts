/**
 * Transforms the sources with dnt into JavaScript modules and declarations. dnt also checks them against Node's types.
 *
 * @module
 */

import { posix } from "node:path";
import { ROOT } from "../../support/base/process.ts";
import type { Config } from "../../support/base/config.ts";
import { DEPENDENCIES, manifestOf, rangesOf } from "./manifest.ts";
import { installInlined, type Transform } from "./modules.ts";

/** Returns dnt's build options. */
export function dntOptions({ name, version, exports }: Config, outDir: string) {
  return {
    entryPoints: Object.entries(exports).map(([name, path]) => ({ name, path: posix.join(ROOT, path) })),
    outDir,
    shims: {},
    // Node needs none, and they would be inserted before the CLI's `#!` line.
    polyfills: false,
    importMap: `${ROOT}/deno.json`,
    // The CommonJS form is made from the bundles. See commonjs.ts.
    scriptModule: false,
    test: false,
    // dnt's own install would run the packages' scripts, and ignore the date that pins their versions.
    skipNpmInstall: true,
    declaration: "inline",
    typeCheck: "single",
    compilerOptions: {
      target: "ES2022",
      lib: ["ESNext", "DOM", "DOM.Iterable"],
      noUncheckedIndexedAccess: true,
      // esbuild follows these maps, so that those of the bundles lead to the TypeScript.
      sourceMap: true,
    },
    // The package gets the manifest of manifest.ts instead of dnt's.
    package: { name, version },
  } as const;
}

/** Declared here, because `@deno/dnt` cannot be resolved everywhere. */
interface Dnt {
  build(options: ReturnType<typeof dntOptions>): Promise<void>;
}

/** Makes the package's input with dnt. Throws if dnt cannot be loaded from JSR, or finds a type error. */
export const withDnt: Transform = async (config, folder) => {
  const specifier = "@deno/dnt";
  const dnt: Dnt = await import(specifier).catch((cause) => {
    throw new Error("Cannot load dnt from JSR. A release needs it; any other build works without --dnt", { cause });
  });
  const { type, sideEffects, devDependencies } = manifestOf(config, undefined);
  const checked = {
    ...rangesOf(config, [...DEPENDENCIES, "@opentelemetry/api", "kubernetes-models"]),
    ...devDependencies,
  };
  const packages = await installInlined(config, folder, checked);
  await dnt.build(dntOptions(config, folder));
  const code = `${folder}/esm`;
  // By a computed name, so that a build without dnt does not download the TypeScript compiler.
  const { keepPublicDeclarations } = await import(import.meta.resolve("./public_declarations.ts"));
  keepPublicDeclarations(Object.values(config.exports).map((path) => posix.join(code, path.replace(/\.ts$/, ".d.ts"))));
  // esbuild drops an unused module only if the nearest package.json says that it has no side effects.
  await Deno.writeTextFile(`${code}/package.json`, JSON.stringify({ type, sideEffects }));
  return { code, extension: ".js", sources: `${folder}/src`, declarations: code, packages };
};
