/** When the witness's thread is sure to reach the application's Postgres. */

import { assertEquals } from "@std/assert";
import pg from "npm:pg@^8";
import { throughDriver } from "../../src/witness/connection/drivers.ts";
import { storeUrlIn } from "../../src/witness/connection/kinds.ts";

Deno.test("settings in pg.defaults that could lead elsewhere keep the witness's thread from the first record", () => {
  const hasOwnSettings = (text, changes) =>
    throughDriver("postgres", { ...pg, defaults: { ...pg.defaults, ...changes } })(storeUrlIn(text, "URL"), {})
      .hasOwnSettings();
  assertEquals(hasOwnSettings("postgres://127.0.0.1", { parseInputDatesAsUTC: true }), false);
  for (const changes of [{ database: "other" }, { port: 5433 }, { options: "-c search_path=a" }, { user: "other" }]) {
    assertEquals(hasOwnSettings("postgres://127.0.0.1", changes), true, JSON.stringify(changes));
  }
  assertEquals(hasOwnSettings("postgres://app@127.0.0.1", { user: "other" }), false);
});
