/**
 * Loads an older version of a package beside the pinned one.
 *
 * @module
 */

/**
 * Imports `NAME@VERSION` from npm. If Deno saw that version in an import statement, it would use it for every range
 * that allows it, and no test would meet the pinned version. Call this after the range is imported. It downloads, so a
 * quick test cannot use it.
 */
export function importOlder<Module>(specifier: string): Promise<Module> {
  return import(`npm:${specifier}`);
}
