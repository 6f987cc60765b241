/**
 * Replaces imports of Node's built-in modules with `process.getBuiltinModule`.
 *
 * An `import` reads every export of a built-in, so it loads all that Node would load on demand: file streams for
 * `node:fs`, the standard streams for `node:process`, and so on. Each thread would pay for that.
 *
 * @module
 */

import type { Plugin } from "esbuild";

/** Generates a module with the exports of a built-in. Tree shaking removes the unused ones. */
async function facadeOf(specifier: string): Promise<string> {
  const names = Object.keys(await import(specifier)).filter((name) => name !== "default");
  return [
    `const load = () => globalThis.process.getBuiltinModule(${JSON.stringify(specifier)});`,
    "export default /* @__PURE__ */ load();",
    ...names.map((name) => `export const ${name} = /* @__PURE__ */ (() => load().${name})();`),
  ].join("\n");
}

/** The esbuild plugin. */
export const BUILTINS: Plugin = {
  name: "builtins",
  setup({ onLoad, onResolve }) {
    onResolve(
      { filter: /^node:/ },
      ({ path }) => ({ path: path.slice("node:".length), namespace: "builtin", sideEffects: false }),
    );
    onLoad({ filter: /./, namespace: "builtin" }, async ({ path }) => ({ contents: await facadeOf(`node:${path}`) }));
  },
};
