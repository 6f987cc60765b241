/**
 * Generates the modules through which the bundled library reaches its threads. They use the files beside it. If a bundler
 * has left those out, they use an embedded copy. A dynamic import would make Rollup ask for configuration.
 *
 * @module
 */

import { brotliCompressSync } from "node:zlib";
import { fileOf } from "./manifest.ts";

/** The source that exports `serveParent` and `serveUdp`, and its CommonJS bundle. */
export const LOOP = { source: "src/worker/start.ts", name: "democracy-loop" } as const;

/** Makes the CommonJS bundle serve as a worker's entry, too. */
export const LOOP_FOOTER = "if (require.main === module) module.exports.serveParent();";

/** The folders that have a `thread_main.ts`, by the name of its bundle. */
export const WITNESS_THREADS = { "democracy-store-thread": "src/witness", "democracy-lease-thread": "src/kubernetes" };

const EXISTS = `
    const builtin = (name) => globalThis.process.getBuiltinModule(name);

    // Checks the permission first, so that the runtime neither prompts nor throws.
    function exists(url) {
      if (globalThis.process.permission?.has("fs.read", builtin("node:url").fileURLToPath(url)) === false) return false;
      const state = globalThis.Deno?.permissions.querySync({ name: "read", path: url }).state ?? "granted";
      return state === "granted" && builtin("node:fs").existsSync(url);
    }`;

/**
 * Replacements for the embedded copy of a witness's thread. It has no file from which `import()` could search for a
 * driver, so it searches from the files of the application's bundle. Deno may have the driver in an import map instead.
 */
export const IN_EMBEDDED_THREAD = {
  "src/witness/connection/import_package.ts": `
    import { requirePackage } from "./src/witness/connection/require_package.ts";

    export async function importPackage(name) {
      const required = () => requirePackage(name, bundleFiles);
      return "Deno" in globalThis ? importInDeno(name).catch(required) : required();
    }`,
};

/** Returns the Base64 of a compressed text. Every process holds an embedded copy, and few need it. */
function packed(text: string): string {
  return brotliCompressSync(text).toString("base64");
}

/**
 * `script` is the text of the thread's embedded copy. It stays compressed until the thread starts, which most never do.
 * The file's name is no literal URL, because bundlers must not copy it away from its drivers.
 */
function threadEntryOf(name: string, script: string): string {
  const source = packed(`(function (bundleFiles, importInDeno) {${script}})`);
  const start = `const builtin = process.getBuiltinModule;
    const text = builtin("node:zlib").brotliDecompressSync(builtin("node:buffer").Buffer.from(source, "base64"));
    builtin("node:vm").runInThisContext(String(text), { filename: "${name}" })(files, (name) => import(name));`;
  return `
    import { ownFiles } from "./src/witness/connection/require_package.ts";

    ${EXISTS}

    function embedded() {
      const values = 'const source = "${source}", files = ' + JSON.stringify(ownFiles()) + ";";
      return "data:text/javascript," + encodeURIComponent(values + ${JSON.stringify(start)});
    }

    export function threadEntry() {
      const base = import.meta.url;
      const url = base?.startsWith("file:") ? new URL(base.replace(/[^/]*$/, "${name}.mjs")) : undefined;
      // Deno runs the files of a package without the permission to read them.
      const isPackaged = "Deno" in globalThis && base?.includes("/@polis/democracy/");
      return url !== undefined && (isPackaged || exists(url)) ? url.href : embedded();
    }`;
}

/**
 * Returns replacements by source path. `loop` is the text of the CommonJS bundle, without the footer. `scripts` has the
 * texts of the witnesses' threads by name.
 */
export function loadersOf(loop: string, scripts: Readonly<Record<string, string>>): Record<string, string> {
  const entry = `
    import { localThread } from "./src/ipc/port.ts";

    ${EXISTS}

    function embedded() {
      const packed = builtin("node:buffer").Buffer.from("${packed(loop)}", "base64");
      return "(function (module) {" + builtin("node:zlib").brotliDecompressSync(packed) + "return module.exports})({})";
    }

    // Bundlers detect this literal. They may also turn this module into CommonJS, which has no URL.
    function worker() {
      if (import.meta.url !== undefined) {
        return new URL("./${fileOf("./worker")}", import.meta.url);
      }
    }

    // Relative to the worker, because webpack replaces import.meta.url with a path on the build machine.
    function script() {
      const base = worker();
      if (base?.protocol !== "file:") return undefined;
      const url = new URL("./${LOOP.name}.cjs", base);
      return exists(url) ? url : undefined;
    }

    export function workerEntry() {
      const url = "Deno" in globalThis || "Bun" in globalThis ? worker() : script() ?? worker();
      if (url !== undefined && (url.protocol !== "file:" || exists(url))) return url.href;
      return "data:text/javascript," + encodeURIComponent(embedded() + ".serveParent()");
    }

    function loadLoop() {
      const file = script();
      if (file === undefined) return builtin("node:vm").runInThisContext(embedded(), { filename: "${LOOP.name}" });
      return builtin("node:module").createRequire(file)("./${LOOP.name}.cjs");
    }

    let loop;
    export const startLocal = () => localThread((loop ??= loadLoop()).serveUdp);`;
  const threads = Object.entries(WITNESS_THREADS).map((
    [name, at],
  ) => [`${at}/thread_entry.ts`, threadEntryOf(name, scripts[name]!)]);
  return { "src/worker/entry.ts": entry, ...Object.fromEntries(threads) };
}
