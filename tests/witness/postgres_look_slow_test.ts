import { assertEquals } from "@std/assert";
import { tableConnector } from "../../src/witness/postgres/table.ts";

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
