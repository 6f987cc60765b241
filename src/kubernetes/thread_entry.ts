/**
 * Locates thread_main.ts, the entry point of the thread that calls the witness. The npm package replaces this file (see
 * scripts/npm/loaders.ts).
 *
 * @module
 */

/** Returns the URL of thread_main. It takes this file's extension, which differs between the source and a build. */
export function threadEntry(): string {
  const { url } = import.meta;
  return new URL(`./thread_main${url.slice(url.lastIndexOf("."))}`, url).href;
}

/** Never called. It adds the thread's module to the module graph. */
export const threadModule = (): Promise<unknown> => import("./thread_main.ts");
