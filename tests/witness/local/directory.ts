/**
 * A temporary directory for one test.
 *
 * @module
 */

/** Returns a test's body, which gets a directory that is removed afterwards. It is made in `dir`, if that is given. */
export function inDirectory(body: (directory: string) => Promise<void>, dir?: string): () => Promise<void> {
  return async () => {
    const directory = await Deno.makeTempDir({ dir });
    try {
      await body(directory);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  };
}
