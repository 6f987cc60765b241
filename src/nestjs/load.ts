/**
 * Loads the application's own copy of NestJS. The npm build replaces this module.
 *
 * @module
 */

/** In a variable, so that JSR does not make it a dependency of the package. */
const CORE = "@nestjs/core";

/** Imports `@nestjs/core`. */
export function loadCore(): Promise<{ readonly ModulesContainer: unknown }> {
  return import(CORE);
}
