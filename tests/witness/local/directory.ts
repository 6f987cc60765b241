/**
 * A temporary directory for one test.
 *
 * @module
 */

/** Returns a test's body, which gets a directory that is removed afterwards. */
export function inDirectory(body: (directory: string) => Promise<void>): () => Promise<void> {
  return async () => {
    const directory = await Deno.makeTempDir();
    try {
      await body(directory);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  };
}
