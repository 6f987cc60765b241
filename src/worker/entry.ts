/**
 * How the application's thread reaches the loop without loading it. The npm package replaces this module, because it
 * bundles the library into one file per thread. See scripts/npm/loaders.ts.
 *
 * @module
 */

import { isMainModule, localThread, type Thread } from "../ipc/port.ts";
import { failure, type LoopCommand, type LoopReport } from "../ipc/protocol.ts";

/** Starts a loop on this thread. Commands wait until it has loaded. */
export function startLocal(): Thread<LoopCommand, LoopReport> {
  return localThread((port) => {
    // Keep the specifier a string literal, because Deno needs a permission to import a computed one.
    import("./start.ts").then(({ serveUdp }) => serveUdp(port), (error) => port.post(failure(error)));
  });
}

/**
 * Returns the URL of the worker entry next to this file. The extension differs between the source and a registry's
 * copy.
 *
 * @throws {Error} If a bundler converted this module to CommonJS, which has no `import.meta.url`, or has put the
 * application where the worker would be.
 */
export function workerEntry(): string {
  const { url }: { readonly url?: string } = import.meta;
  if (url === undefined) throw new Error("the module URL is not available in CommonJS");
  const entry = new URL(`./main${url.slice(url.lastIndexOf("."))}`, url).href;
  // This module can be inside a bundle named `main.js`, or in a chunk beside it. The application would then start as
  // its own worker, and so would each of those copies.
  if (entry === url || isMainModule(entry)) throw new Error("this bundle does not contain it");
  return entry;
}

/**
 * Never called. The worker entry is otherwise referenced only by URL. This import adds it to the module graph, so tools
 * that cache, vendor or compile the library include it.
 */
export const workerModule = (): Promise<unknown> => import("./main.ts");
