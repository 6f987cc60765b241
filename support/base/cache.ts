/**
 * The place for what is built once for each machine.
 *
 * @module
 */

/** The user's cache folder, outside of the repository. */
export function cacheHome(): string {
  return Deno.env.get("XDG_CACHE_HOME") ?? `${Deno.env.get("HOME") ?? "/tmp"}/.cache`;
}

/** Creates a folder, and waits until no other process works in it. Dispose of the result to let the next one in. */
export async function lockFolder(folder: string): Promise<Disposable> {
  await Deno.mkdir(folder, { recursive: true });
  const file = await Deno.open(`${folder}/.lock`, { create: true, write: true });
  await file.lock(true);
  return file;
}
