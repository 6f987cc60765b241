/**
 * A preload that gives each test a `timeout`, for which Deno has no default. It also stops a busy loop.
 *
 * @module
 */

const timeout = Number(new URL(import.meta.url).searchParams.get("ms"));

type Argument = string | Deno.TestDefinition["fn"] | Partial<Deno.TestDefinition>;

// Workers load this module too, and have no tests.
if (Deno.test !== undefined) {
  const test = new Proxy(Deno.test, {
    apply(register, _, args: Argument[]): void {
      const parts = args.map((arg) =>
        typeof arg === "string" ? { name: arg } : typeof arg === "function" ? { fn: arg } : arg
      );
      const definition = Object.assign({ timeout }, ...parts);
      register({ name: definition.fn.name, ...definition });
    },
  });
  Object.assign(Deno, { test });
}
