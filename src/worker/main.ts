/**
 * The worker's entry point. The npm package embeds it, so import it only in these cases:
 *
 * - To use `deno bundle` on the JSR package, write a `worker.ts` that imports this module, and add it as a second entry
 *   point. Give the member `workerUrl: new URL("./worker.js", import.meta.url)`. Such a bundle cannot reach its store
 *   while the main thread is blocked.
 * - To make esbuild write the worker as a separate file, add the entry point `democracy-worker=@polis/democracy/worker`
 *   and the flag `--out-extension:.js=.mjs`.
 * - Preloads, such as a monitoring agent, do not run in the worker. If one shifts `Date`, it must run there too, so
 *   write a JavaScript module that imports the preload and then this module, and give its URL as `workerUrl`.
 *
 * @module
 */

import { serveParent } from "./start.ts";

serveParent();
