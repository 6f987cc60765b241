/** What a fenced handle does once its transaction or its session has ended. */

import { assert, assertEquals, assertRejects, fail } from "@std/assert";
import { AsyncLocalStorage } from "node:async_hooks";
import { EventEmitter } from "node:events";
import { StateError } from "../../mod.ts";
import { transactionOf } from "../../src/fence/adapters.ts";
import { REFUSAL_SQL } from "../../src/fence/gate.ts";
import { guardDrizzle, guardKnex, guardKysely, guardSequelize, guardTypeOrm } from "../../src/fence/guards.ts";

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

Deno.test("a handle goes on after a deadlock outside a transaction", async () => {
  for (const signOfTransaction of ["START TRANSACTION", "RELEASE SAVEPOINT democracy_fence"]) {
    const tx = { rollback() {}, session: { client: connection() } };
    guardDrizzle(tx, true);
    const { query } = tx.session.client;
    await query("COMMIT");
    await assertRejects(() => query("deadlock"));
    await query("SELECT 1");
    await query(signOfTransaction);
    for (const sql of ["deadlock", "SELECT 1"]) await assertRejects(() => query(sql));
  }
});

Deno.test("a runner has one gate for each fenced transaction, and none between them", async () => {
  const own = connection();
  const runner = { databaseConnection: own };
  let earlier = own;
  for (const end of ["COMMIT", "ROLLBACK", "COMMIT"]) {
    guardTypeOrm(runner);
    const view = runner.databaseConnection;
    guardTypeOrm(runner);
    await earlier.query("COMMIT");
    assert(view !== own && runner.databaseConnection === view);
    await view.query(end);
    assert(runner.databaseConnection === own);
    earlier = view;
  }
});

Deno.test("the root manager of typeorm-transactional leads to the runner of the current transaction", () => {
  const source = { options: { type: "postgres" }, manager: { queryRunner: { databaseConnection: connection() } } };
  const { lacksGuard, sessionEnd } = transactionOf({ query() {}, getRepository() {}, connection: source }, undefined);
  assertEquals([lacksGuard, sessionEnd], [false, "survives"]);
});

Deno.test("under typeorm-transactional, only the transaction's own manager does not fall back to the pool", () => {
  const methods = { query() {}, getRepository() {} };
  const source = { ...methods, options: { type: "postgres" } };
  const root = { ...methods, connection: source };
  source.manager = { ...root, queryRunner: { databaseConnection: connection() } };
  const found = [source, root, source.manager].map((tx) => transactionOf(tx, undefined).fallsBack);
  assertEquals(found, [true, true, false]);
});

for (const field of ["session", "client", "connection"]) {
  Deno.test(`a proxy with a ${field} falls back only if it stands for something else outside the transaction`, () => {
    const storage = new AsyncLocalStorage();
    const [pool, tx] = [0, 1].map(() => ({ $queryRawUnsafe() {}, [field]: {} }));
    const proxyOf = (current) =>
      new Proxy({}, {
        get: (_, key) => current()[key]?.bind(current()),
        set: () => fail("a write through a proxy"),
      });
    const handles = [
      proxyOf(() => storage.getStore() ?? pool),
      new Proxy(pool, { get: (_, key) => (storage.getStore() ?? pool)[key] }),
      new Proxy(tx, { get: (_, key) => typeof tx[key] === "function" ? () => Promise.resolve() : tx[key] }),
      proxyOf(() => storage.getStore() ?? fail("no transaction")),
      new Proxy({}, { get: (_, key) => storage.getStore()?.[key] }),
      proxyOf(() => tx),
      new Proxy(tx, {}),
      tx,
    ];
    const found = storage.run(tx, () => handles.map((handle) => transactionOf(handle, undefined).fallsBack));
    assertEquals(found, [true, true, false, false, false, false, false, false]);
  });
}

Deno.test("a deadlock stops a runner only if that has a transaction", async () => {
  for (const isTransactionActive of [false, true]) {
    const runner = { databaseConnection: connection(), isTransactionActive };
    guardTypeOrm(runner);
    const { query } = runner.databaseConnection;
    await assertRejects(() => query("deadlock"));
    assertEquals(await query("SELECT 1").then(() => false, () => true), isTransactionActive);
  }
});

Deno.test("a session behind a proxy refuses a branch whose answer arrives together with the rollback's", async () => {
  const answers = [];
  const client = { on() {}, release() {}, query: () => new Promise((resolve) => answers.push(resolve)) };
  const session = { client };
  guardDrizzle(new Proxy({ rollback() {}, session }, {}), false);
  const branch = assertRejects(async () => {
    await session.client.query("DELETE FROM a");
    // A library takes some steps between two statements.
    for (let step = 0; step < 20; step++) await null;
    await session.client.query("DELETE FROM b");
  }, StateError);
  const rollback = session.client.query("rollback");
  const timer = setInterval(() => answers.splice(0).forEach((answer) => answer()));
  await Promise.all([branch, rollback]).finally(() => clearInterval(timer));
});

Deno.test("a guard leaves alone what may be shared, and says so", () => {
  const hidden = (object) => new Proxy(object, { set: () => fail("a write through a proxy") });
  const session = { client: connection() };
  const forwarding = {
    rollback() {},
    get session() {
      return session;
    },
  };
  const results = [
    ...[{ session }, hidden({ rollback() {}, session }), forwarding].map((tx) => guardDrizzle(tx, true)),
    guardTypeOrm(hidden({ databaseConnection: connection() })),
    ...[{ _query() {} }, hidden({ transacting: true, _query() {} })].map((client) => guardKnex({ client })),
    guardKysely({ isTransaction: false, getExecutor: () => ({ executeQuery() {} }) }),
    guardKysely({ isTransaction: true, getExecutor: () => hidden({ executeQuery() {} }) }),
    guardSequelize(hidden({ connection: connection(), forceCleanup() {} })),
  ];
  assertEquals(results, Array(9).fill(false));
});

Deno.test("a guard does not throw at a shape that it does not know", () => {
  const results = [
    guardDrizzle({ rollback() {}, session: {} }, true),
    guardTypeOrm({}),
    guardKnex({ client: { transacting: true } }),
    guardKysely({ isTransaction: true }),
    guardSequelize({}),
  ];
  assertEquals(results, Array(5).fill(false));
});

Deno.test("Prisma's adapter-pg may be ended from 6.15 on, or if the application listens to its clients", () => {
  const endOf = (_clientVersion, externalPool?) => {
    const _engineConfig = { adapter: { adapterName: "@prisma/adapter-pg", externalPool } };
    return transactionOf({ $queryRawUnsafe() {}, _clientVersion, _engineConfig }, undefined).sessionEnd;
  };
  const heard = connection().on("error", () => {});
  for (const version of ["5.22.0", "6.9.0", "6.14.1"]) assertEquals(endOf(version), "crashes");
  for (const version of ["6.15.0", "7.0.0", "10.1.0"]) assertEquals(endOf(version), "survives");
  assertEquals(endOf("6.14.0", { _clients: [heard, connection()] }), "crashes");
  assertEquals(endOf("6.14.0", { _clients: [heard] }), "survives");
  assertEquals(endOf("6.14.0", { _clients: [heard, Object.assign(connection(), { _connecting: true })] }), "survives");
});

Deno.test("the client under Knex gets a listener for its errors", async () => {
  const acquired = Promise.resolve(connection());
  const client = { dialect: "postgresql", transacting: true, acquireConnection: () => acquired };
  transactionOf({ raw() {}, queryBuilder() {}, client }, undefined);
  assertEquals((await acquired).listenerCount("error"), 1);
});
