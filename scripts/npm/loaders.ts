/**
 * Generates the modules through which the bundled library reaches its loop. They use the files beside it. If a bundler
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

/** No copy is embedded, which every process would hold. Bundlers must not copy the file away from its drivers either. */
function threadEntryOf(name: string): string {
  return `${EXISTS}

    export function threadEntry() {
      const base = import.meta.url;
      const url = base?.startsWith("file:") ? new URL(base.replace(/[^/]*$/, "${name}.mjs")) : undefined;
      // Deno runs the files of a package without the permission to read them.
      const isPackaged = "Deno" in globalThis && base?.includes("/@polis/democracy/");
      if (url !== undefined && (isPackaged || exists(url))) return url.href;
      throw new Error("${name}.mjs cannot be read; if the program is bundled, leave @polis/democracy out of the bundle");
    }`;
}

/** Returns replacements by source path. `loop` is the text of the CommonJS bundle, without the footer. */
export function loadersOf(loop: string): Record<string, string> {
  const entry = `
    import { localThread } from "./src/ipc/port.ts";

    ${EXISTS}

    // Compressed, because every process holds it and few need it.
    function embedded() {
      const packed = builtin("node:buffer").Buffer.from("${brotliCompressSync(loop).toString("base64")}", "base64");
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
  const threads = Object.entries(WITNESS_THREADS).map(([name, at]) => [`${at}/thread_entry.ts`, threadEntryOf(name)]);
  return { "src/worker/entry.ts": entry, ...Object.fromEntries(threads) };
}
