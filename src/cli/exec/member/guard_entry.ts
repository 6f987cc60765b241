/**
 * Locates the guard's entry module. The npm package replaces this file (see scripts/npm/bundle.ts).
 *
 * @module
 */

/** Returns the URL of the guard's entry module. The extension differs between the source and a published copy. */
export function guardEntry(): string {
  const extension = import.meta.url.slice(import.meta.url.lastIndexOf("."));
  return new URL(`../guard/guard${extension}`, import.meta.url).href;
}

/** Never called. It adds the guard to the module graph, because the guard is otherwise referenced only by URL. */
export const guardModule = (): Promise<unknown> => import("../guard/guard.ts");
