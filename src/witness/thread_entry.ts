/**
 * Locates the module of the witness's thread, a worker that calls the store while the application's thread is blocked.
 * The npm package replaces this file (see scripts/npm/loaders.ts).
 *
 * @module
 */

/** Returns the URL of `thread_main`, whose extension differs between the source and a published copy. */
export function threadEntry(): string {
  const { url } = import.meta;
  return new URL(`./thread_main${url.slice(url.lastIndexOf("."))}`, url).href;
}

/**
 * Never called. The import makes Deno and bundlers include the thread's module, which is otherwise only named by a URL.
 */
export const threadModule = (): Promise<unknown> => import("./thread_main.ts");
