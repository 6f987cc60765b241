/** The warning of a member that a reload has left behind. */

import { assertEquals, assertMatch } from "@std/assert";
import process from "node:process";
import { runInThisContext } from "node:vm";
import { Democracy, type Options } from "../../mod.ts";
import { memoryNetwork } from "../../src/testing/mod.ts";

const VITE = "/app/node_modules/vite/dist/node/module-runner.js";
const DEVELOPMENT = { NODE_ENV: "development" };
const nothing = (): void => {};

/** Creates members as if the file `loader` had evaluated their module. */
class Server implements AsyncDisposable {
  readonly warnings: string[] = [];
  readonly #members: Democracy[] = [];
  readonly #load: (evaluate: () => Democracy) => Democracy;
  readonly #variables: Record<string, string>;

  constructor(loader: string = VITE, variables: Record<string, string> = DEVELOPMENT) {
    this.#load = runInThisContext("(evaluate) => evaluate()", { filename: loader });
    this.#variables = variables;
  }

  join(given: Partial<Options> = {}, create = (options: Options): Democracy => new Democracy(options)): Democracy {
    const warn = (text: string): void => void (text.includes("reload") && this.warnings.push(text));
    const logger = { debug: nothing, info: nothing, warn, error: nothing };
    const { env } = process;
    // The real variables are shared with the tests in other threads.
    process.env = this.#variables;
    try {
      this.#members.push(
        this.#load(() => create({ source: "127.0.0.1:0", peers: [], isolation: "none", logger, ...given })),
      );
      return this.#members.at(-1)!;
    } finally {
      process.env = env;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#members.map((member) => member.close()));
  }
}

for (
  const [name, loader, variables, expected] of [
    ["Vite", VITE, DEVELOPMENT, 1],
    ["Vite on Windows", VITE.replaceAll("/", "\\"), DEVELOPMENT, 1],
    ["a hook of SvelteKit", "/app/node_modules/@sveltejs/kit/src/runtime/server/index.js", DEVELOPMENT, 1],
    ["Next.js", "/app/.next/dev/server/chunks/route.js", DEVELOPMENT, 1],
    ["production", "/app/.next/server/chunks/route.js", { NODE_ENV: "production" }, 0],
    ["Vitest", VITE, { ...DEVELOPMENT, VITEST: "true" }, 0],
    ["a plain program", "/app/main.js", DEVELOPMENT, 0],
  ] as const
) {
  Deno.test(`a second member ${expected ? "warns" : "is silent"} in ${name}`, async () => {
    await using server = new Server(loader, variables);
    await server.join().ready;
    await server.join().ready;
    assertEquals(server.warnings.length, expected);
    for (const text of server.warnings) assertMatch(text, /globalThis, and close the former/);
  });
}

Deno.test("members that are made on purpose are silent", async () => {
  await using server = new Server();
  await Promise.all([server.join().ready, server.join().ready]);
  await server.join({ id: "other" }).ready;
  await server.join({ cluster: "other" }).ready;
  await using first = memoryNetwork();
  await using second = memoryNetwork();
  await using simulated = new Server();
  for (const network of [first, second]) {
    simulated.join({ source: "127.0.0.1:7000" }, (options) => network.join(options));
    await network.advance(100);
  }
  await Promise.all([first.close(), second.close()]);
  assertEquals([...server.warnings, ...simulated.warnings], []);
});

Deno.test("the remedy is silent, and closed members are forgotten", async () => {
  await using server = new Server();
  const former = server.join();
  const [began, ends] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  void former.whileLeading(() => (began.resolve(), ends.promise));
  await began.promise;
  const closed = former.close();
  const next = server.join();
  ends.resolve();
  await Promise.all([closed, next.ready]);
  assertEquals(server.warnings, []);
  assertEquals(Reflect.get(globalThis, Symbol.for("@polis/democracy/reloadable-members")).size, 1);
});

Deno.test("with the warning's code, reloads that overlap leave only the last member open", async () => {
  await using server = new Server();
  await server.join().ready;
  await server.join().ready;
  const [warning] = server.warnings;
  const reload = runInThisContext(`async (globalThis, Democracy, options) => { ${warning.split(": ").at(-1)} }`);
  const [global, open] = [{}, new Set()];
  class Member {
    constructor(readonly edit) {
      open.add(edit);
    }
    close() {
      open.delete(this.edit);
    }
  }
  await reload(global, Member, 1);
  await Promise.all([2, 3, 4].map((edit) => reload(global, Member, edit)));
  assertEquals([...open], [4]);
});
