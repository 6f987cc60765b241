/**
 * The place for what is built once for each machine.
 *
 * @module
 */

/** The user's cache folder, outside of the repository. */
export function cacheHome(): string {
  return Deno.env.get("XDG_CACHE_HOME") ?? `${Deno.env.get("HOME") ?? "/tmp"}/.cache`;
}
