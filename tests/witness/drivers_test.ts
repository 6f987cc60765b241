/** Tells a missing driver from a broken one, by the errors that real runtimes give. */

import { assertRejects } from "@std/assert";
import { WitnessError } from "../../src/base/errors.ts";
import { loadDriver } from "../../src/witness/connection/drivers.ts";

/** Returns the fields of the error for a module that the package `from` cannot find, by runtime. */
const MISSING = {
  "Node's import": (name, from) => ({
    code: "ERR_MODULE_NOT_FOUND",
    message: `Cannot find package '${name}' imported from /app/node_modules/${from}/index.js`,
  }),
  "require": (name, from) => ({
    code: "MODULE_NOT_FOUND",
    message: `Cannot find module '${name}'\nRequire stack:\n- /app/node_modules/${from}/index.js`,
  }),
  "a single executable": (name) => ({
    code: "ERR_UNKNOWN_BUILTIN_MODULE",
    message: `No such built-in module: ${name}`,
  }),
  "a data URL": (name) => ({
    code: "ERR_UNSUPPORTED_RESOLVE_REQUEST",
    message: `Failed to resolve module specifier "${name}" from "data:text/javascript,"`,
  }),
  "Deno": (name) => ({ code: "ERR_MODULE_NOT_FOUND", message: `Import "${name}" not a dependency` }),
  "Yarn's Plug'n'Play": (name, from) => ({
    code: "MODULE_NOT_FOUND",
    data: { dependencyName: name },
    message: `${from} tried to access ${name} (a peer dependency) but it isn't provided by your application`,
  }),
};

const failing = (fieldsOf) =>
  loadDriver("postgres", (name) => Promise.reject(Object.assign(new Error(), fieldsOf(name))));

for (const [runtime, missing] of Object.entries(MISSING)) {
  Deno.test(`${runtime}: a missing driver gets advice, and one that lacks a module shows its error`, async () => {
    await assertRejects(() => failing((name) => missing(name, "app")), WitnessError, "postgres(url, { driver })");
    const lack = missing("pg-pool", "pg");
    await assertRejects(() => failing(() => lack), WitnessError, `Cannot load the npm package "pg": ${lack.message}`);
  });
}

Deno.test("a driver that throws shows its error, even if that quotes its name", async () => {
  await assertRejects(() => failing((name) => ({ message: `"${name}" needs Node 28` })), WitnessError, "needs Node 28");
});
