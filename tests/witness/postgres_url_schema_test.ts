// deno-lint-ignore-file no-import-prefix
/** A connection that names a schema is refused as its store is created. Nothing here connects. */

import { assertMatch, assertThrows } from "@std/assert";
import pg from "npm:pg@8";
import postgresJs from "npm:postgres@4";
import { postgres } from "../../src/witness/postgres.ts";

const BASE = "postgres://app:hunter2@127.0.0.1:1/app";
const withPath = (path, flag = "-c search_path") =>
  `${BASE}?options=${encodeURIComponent(`${flag}=${path} -c role=app`)}`;
const FLAGS = "-c search_path=staging";

const CONNECTIONS = {
  "Prisma's URL": () => `${BASE}?schema=staging`,
  "a URL object": () => new URL(`${BASE}?search_path=staging`),
  "a URL with options": () => withPath("staging"),
  "a pool with a URL": () => new pg.Pool({ connectionString: `${BASE}?schema=staging` }),
  "a pool with options": () => new pg.Pool({ connectionString: BASE, options: FLAGS }),
  "a single Client": () => new pg.Client(withPath("staging")),
  "postgres with a URL": () => postgresJs(`${BASE}?search_path=staging`),
  "postgres with a setting": () => postgresJs(BASE, { connection: { search_path: "staging" } }),
};

for (const [name, connection] of Object.entries(CONNECTIONS)) {
  Deno.test(`a schema in ${name} needs the option "schema"`, () => {
    const { message } = assertThrows(() => postgres(connection(), { table: "leaders" }), TypeError);
    assertMatch(message, /schema "staging".*\{ schema: "_democracy" \}.*own "cluster".*stop all members/u);
    for (const schema of ["_democracy", "staging"]) postgres(connection(), { schema });
  });
}

Deno.test("a schema in PGOPTIONS is refused, unless the connection has options of its own", () => {
  using stack = new DisposableStack();
  Deno.env.set("PGOPTIONS", FLAGS);
  stack.defer(() => Deno.env.delete("PGOPTIONS"));
  assertThrows(() => postgres(BASE), TypeError, 'schema "staging"');
  postgres(withPath("public"));
});

Deno.test("only a connection whose own tables go outside public is refused", () => {
  for (const flag of ["-c search_path", "-csearch_path", "-c jit=off --search-path"]) {
    for (const path of ["", "public", '"$user",\\ public,extensions']) postgres(withPath(path, flag));
    for (const path of ["$user,a", "a,public"]) assertThrows(() => postgres(withPath(path, flag)), TypeError, '"a"');
  }
  postgres(`${BASE}?schema=public`);
});
