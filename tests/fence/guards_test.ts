/** What a fenced handle does once its transaction or its session has ended. */

import { assertEquals, assertRejects } from "@std/assert";
import { EventEmitter } from "node:events";
import { StateError } from "../../mod.ts";
import { transactionOf } from "../../src/fence/adapters.ts";
import { guardDrizzle, guardTypeOrm, REFUSAL_SQL } from "../../src/fence/guards.ts";

function connection() {
  const query = (sql) => sql === "deadlock" ? Promise.reject({ errno: 1213 }) : Promise.resolve(sql);
  return Object.assign(new EventEmitter(), { query, escapeLiteral() {} });
}

Deno.test("a handle that has rolled back leaves the connection's next user alone", async () => {
  const tx = { rollback() {}, session: { client: connection() } };
  guardDrizzle(tx, true);
  const { query } = tx.session.client;
  await query("rollback");
  for (
    const sql of [
      "ROLLBACK AND CHAIN",
      "START TRANSACTION READ ONLY",
      "rollback to savepoint sp1",
      "SET a = 1; DELETE FROM b",
    ]
  ) {
    await assertRejects(() => query(sql), StateError);
  }
  await query("SET innodb_lock_wait_timeout = 50");
});

Deno.test("no write gets between a refusal and its read-only transaction", async () => {
  const tx = { rollback() {}, session: { client: connection() } };
  guardDrizzle(tx, true);
  const { query } = tx.session.client;
  await query(REFUSAL_SQL);
  await assertRejects(() => query("DELETE FROM a"), StateError);
  for (const sql of ["START TRANSACTION READ ONLY", "COMMIT"]) await query(sql);
});

Deno.test("a runner goes on after a deadlock outside a transaction", async () => {
  const runner = { databaseConnection: connection() };
  guardTypeOrm(runner);
  const { query } = runner.databaseConnection;
  await query("COMMIT");
  await assertRejects(() => query("deadlock"));
  await query("SELECT 1");
  for (const signOfTransaction of ["START TRANSACTION", "RELEASE SAVEPOINT democracy_fence"]) {
    await query(signOfTransaction);
    for (const sql of ["deadlock", "SELECT 1"]) await assertRejects(() => query(sql));
    await query("ROLLBACK");
  }
});

Deno.test("the client under Knex gets a listener for its errors", async () => {
  const acquired = Promise.resolve(connection());
  const client = { dialect: "postgresql", transacting: true, acquireConnection: () => acquired };
  transactionOf({ raw() {}, queryBuilder() {}, client }, undefined);
  assertEquals((await acquired).listenerCount("error"), 1);
});
