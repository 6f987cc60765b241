/**
 * Loads the application's own copy of NestJS. The npm build replaces this module.
 *
 * @module
 */

/** The specifier is in a variable, because JSR would make a literal specifier a dependency of the package. */
const CORE = "@nestjs/core";

/** Imports `@nestjs/core`. */
export function loadCore(): Promise<{ readonly ModulesContainer: unknown }> {
  return import(CORE);
}
