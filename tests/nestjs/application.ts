/**
 * NestJS applications with a fake member. Deno compiles standard decorators, so the tests apply Nest's kind by hand.
 *
 * @module
 */

import type { ModuleMetadata } from "@nestjs/common";
import { Test, type TestingModule } from "@nestjs/testing";
import { Democracy } from "../../mod.ts";
import { DemocracyModule, type JobDefaults, type WorkDecorator } from "../../src/nestjs/mod.ts";
import { FakeDemocracy } from "../../src/testing/mod.ts";

/** One day, in ms. */
export const DAY = 86_400_000;

/** Decorates a method, with the decorators in the order in which they would be written. */
export function decorate(Class: { prototype: object }, key: string, ...decorators: WorkDecorator<never>[]): void {
  const descriptor = Object.getOwnPropertyDescriptor(Class.prototype, key)!;
  for (const decorator of decorators.toReversed()) decorator(Class.prototype, key, descriptor);
  Object.defineProperty(Class.prototype, key, descriptor);
}

/** An application that has bootstrapped. */
export interface Application extends AsyncDisposable {
  readonly app: TestingModule;
  readonly fake: FakeDemocracy;
}

/** Bootstraps an application whose root module has this metadata. */
export async function bootstrap(
  metadata: ModuleMetadata,
  defaults: JobDefaults = { timeZone: "UTC" },
  fake: FakeDemocracy = new FakeDemocracy(),
): Promise<Application> {
  const imports = [
    ...metadata.imports ?? [],
    DemocracyModule.forRoot({ source: "127.0.0.1:0", peers: [], ...defaults }),
  ];
  const app = await Test.createTestingModule({ ...metadata, imports }).overrideProvider(Democracy).useValue(fake)
    .compile();
  await app.init();
  return { app, fake, [Symbol.asyncDispose]: () => app.close() };
}
