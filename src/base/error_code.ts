/**
 * Reads the code of a runtime's error.
 *
 * @module
 */

/** Returns a code such as `ENOENT`, if the error has one. In Jest, Node's errors are no instances of `Error`. */
export function codeOf(error: unknown): string | undefined {
  return typeof error === "object" && error !== null && "code" in error ? String(error.code) : undefined;
}
