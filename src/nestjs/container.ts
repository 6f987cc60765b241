/**
 * The parts of NestJS's `ModulesContainer` that this entry uses.
 *
 * @module
 */

/** A provider or a controller. */
export interface NestProvider {
  /** Outside the default scope, an object of the class whose constructor has not run. */
  readonly instance: unknown;
  readonly isTransient: boolean;
  isDependencyTreeStatic(): boolean;
  getStaticTransientInstances(): readonly { readonly instance: unknown }[];
}

/** A module of the application. */
export interface NestModule {
  readonly metatype: unknown;
  /** Nest starts modules from the greatest distance to the least, and destroys them in reverse. */
  distance: number;
  readonly providers: ReadonlyMap<unknown, NestProvider>;
  readonly controllers: ReadonlyMap<unknown, NestProvider>;
  /** Guards, pipes, interceptors and filters. */
  readonly injectables: ReadonlyMap<unknown, NestProvider>;
  readonly middlewares: ReadonlyMap<unknown, NestProvider>;
}

/** All modules of an application. */
export type NestModules = ReadonlyMap<string, NestModule>;

/** Whether a provider's value can have methods. */
export function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
