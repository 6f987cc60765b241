import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { tableConnector } from "../../src/witness/postgres/table.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { schemaWarning } from "../../src/witness/postgres/url_schema.ts";
import { readTableOptions } from "../../src/witness/connection/table_options.ts";

Deno.test("the reads of one batch share their look for the table, and a later one looks again", async () => {
  let statements = 0;
  const { signal } = new AbortController();
  const query = () => (statements++, Promise.resolve([""]));
  const link = await tableConnector(() => query, {}).open({ closed: signal });
  await Promise.all([1, 2, 3].map(() => link.lacksTable(signal)));
  assertEquals(statements, 1);
  await link.lacksTable(signal);
  assertEquals(statements, 2);
});

Deno.test("only a connection whose own tables go outside public gets the warning", () => {
  const paths = { "": false, public: false, '"$user",\\ public,extensions': false, "$user,a": true, "a,public": true };
  for (const [path, isWarned] of Object.entries(paths)) {
    for (const flag of ["-c search_path", "-csearch_path", "-c jit=off --search-path"]) {
      assertEquals(schemaWarning({ options: `${flag}=${path} -c role=app` }, {}) !== undefined, isWarned, flag + path);
    }
  }
  assertEquals(schemaWarning({ schema: "public" }, {}), undefined);
});

Deno.test("postgres(): look-alikes of the package postgres are refused for the true reason", () => {
  const shaped = (...names: string[]): never =>
    Object.assign(() => {}, Object.fromEntries(names.map((name) => [name, () => {}]))) as never;
  const refusal = (client: never): string => assertThrows(() => postgres(client), TypeError, "URL").message;
  assertMatch(refusal(shaped("unsafe", "begin", "end", "beginDistributed")), /Bun\.sql/u);
  assertMatch(refusal(shaped("unsafe", "query", "transaction")), /neon\(\).*HTTP.*Pool/u);
  assert(!refusal(shaped("unsafe")).includes("transaction"));
});

Deno.test("the table: bad names are refused", () => {
  const bad = [["", "not be empty"], ["ü".repeat(32), "at most 63 bytes"], ["a\0b", "control"], [1, "a string"]];
  for (const option of ["schema", "table"]) {
    for (const [name, words] of bad) {
      const { message } = assertThrows(() => readTableOptions({ [option]: name }), Error, `"${option}" must`);
      assert(message.includes(String(words)), message);
    }
  }
  assertThrows(() => readTableOptions({ schema: "pg_temp" }), RangeError, "reserved");
});
