import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { demotePostgres, type Server, startPgBouncer, startPostgres } from "../../support/harness/servers.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { postgres, type PostgresClient } from "../../src/witness/postgres.ts";
import {
  administer,
  asRole,
  ending,
  LIBRARIES,
  openClient,
  openPool,
  PG_VERSIONS,
  POSTGRES_CLIENTS,
  POSTGRES_JS_VERSIONS,
  postgresJs,
} from "./postgres_clients.ts";
import { abandon, eventually, NEVER, serverTest } from "./support.ts";

const TABLE = "_democracy.democracy_witness";

async function checkClients(url: string, { step }: Deno.TestContext): Promise<void> {
  for (const [name, open] of Object.entries(POSTGRES_CLIENTS)) {
    await step(`${name} keeps the contract`, async () => {
      await using one = await open(url);
      await using other = await open(url);
      await checkWitness(postgres(one), { second: postgres(other) });
    });
  }
}

/** Each runs on the same server, from which the table has been dropped. */
const CASES: Record<string, (server: Server) => Promise<void>> = {
  async "many members create the table at once"({ url }) {
    await using pool = openPool(url, { max: 8 });
    await using sql = ending(postgresJs(url, { max: 8, onnotice() {} }));
    for (let round = 0; round < 5; round++) {
      const swaps = Array.from({ length: 16 }, (_, n) => postgres(n % 2 ? pool : sql).swap("k", undefined, "v", NEVER));
      assertEquals((await Promise.all(swaps)).filter(Boolean).length, 1);
      await pool.query(`DROP TABLE ${TABLE}`);
    }
  },

  async "keys and texts stay text"({ url }) {
    const text = `'); DROP TABLE ${TABLE}; -- $1 \\`;
    for (const [index, open] of LIBRARIES.entries()) {
      await using client = await open(url);
      assert(await postgres(client).swap(text + index, undefined, text, NEVER));
      assertEquals(await postgres(client).read(text + index, NEVER), text);
    }
    assertEquals(await administer(url, `SELECT value FROM ${TABLE}`), LIBRARIES.map(() => text));
  },

  async "the search_path does not matter"({ url }) {
    await administer(url, "CREATE SCHEMA tenant");
    await using tenant = openPool(url, { options: "-c search_path=tenant" });
    await using plain = openPool(url);
    await checkWitness(postgres(tenant, { schema: "_democracy" }), { second: postgres(plain) });
  },

  async "a race has one winner and no error at any isolation level"({ url }) {
    for (const level of ["serializable", "repeatable\\ read"]) {
      await using pool = openPool(url, { options: `-c default_transaction_isolation=${level}` });
      await using holder = await openClient(url);
      const witness = postgres(pool);
      await checkWitness(witness);
      await witness.swap(level, undefined, "first", NEVER);
      await holder.query(`BEGIN; UPDATE ${TABLE} SET value = 'rival'`);
      const swap = witness.swap(level, "first", "second", NEVER);
      assertEquals(await witness.read(level, NEVER), "first");
      await holder.query("COMMIT");
      assertEquals(await swap, false);
    }
  },

  async "a swap survives a crash although synchronous_commit is off"(server) {
    await using pool = openPool(server.url, { max: 1, options: "-c synchronous_commit=off" });
    const witness = postgres(pool);
    for (const [expected, next] of [[undefined, "inserted"], ["inserted", "updated"]] as const) {
      assert(await witness.swap("k", expected, next, NEVER));
      assertEquals((await pool.query("SHOW synchronous_commit")).rows, [{ synchronous_commit: "off" }]);
      await server.stop();
      await server.start();
      assertEquals(await eventually(() => witness.read("k", NEVER)), next);
    }
  },

  async "a role without privileges is told the statements, and they suffice"({ url }) {
    const setbacks = [
      `DROP TABLE ${TABLE}`,
      "",
      "DROP SCHEMA _democracy CASCADE",
      "DROP SCHEMA _democracy, public CASCADE",
    ];
    await using owner = openPool(url);
    for (const [index, setback] of setbacks.entries()) {
      await postgres(owner).read("k", NEVER);
      await administer(url, `CREATE ROLE "App ${index}" LOGIN; ${setback}`);
      await using client = await LIBRARIES[index % LIBRARIES.length]!(asRole(url, `App ${index}`));
      const { message } = await assertRejects(() => postgres(client).read("k", NEVER), Error, `role "App ${index}"`);
      assertEquals(message.includes("CREATE TABLE"), setback !== "", message);
      await administer(url, message.split("Run as an administrator: ")[1]!);
      await checkWitness(postgres(client));
    }
  },

  async "row-level security is reported in the server's words"({ url }) {
    await using owner = openPool(url);
    await postgres(owner).read("k", NEVER);
    await owner.query(`CREATE ROLE fenced LOGIN; GRANT USAGE ON SCHEMA _democracy TO fenced;
      GRANT SELECT, INSERT, UPDATE ON ${TABLE} TO fenced; ALTER TABLE ${TABLE} ENABLE ROW LEVEL SECURITY`);
    for (const open of LIBRARIES) {
      await using client = await open(asRole(url, "fenced"));
      await assertRejects(() => postgres(client).swap("k", undefined, "v", NEVER), Error, "row-level security");
    }
  },

  async "a Client is refused inside a transaction, and leaves it intact"({ url }) {
    for (const driver of PG_VERSIONS) {
      await using client = await openClient(url, driver);
      const witness = postgres(client);
      await witness.read("k", NEVER);
      // The swap is queued behind a BEGIN that has not been answered yet.
      const begun = client.query("BEGIN");
      await assertRejects(() => witness.swap("k", undefined, "undone", NEVER), Error, "inside a transaction");
      await begun;
      await assertRejects(() => witness.read("k", NEVER), Error, "inside a transaction");
      assertEquals((await client.query("SHOW lock_timeout")).rows, [{ lock_timeout: "0" }]);
      await client.query("ROLLBACK");
      assertEquals(await witness.read("k", NEVER), undefined);
    }
  },

  async "the sql of a transaction or a reserved connection is refused"({ url }) {
    for (const sql of POSTGRES_JS_VERSIONS.map((driver) => driver(url))) {
      const refuse = (part: unknown) => assertThrows(() => postgres(part as PostgresClient), TypeError, "transaction");
      await sql.begin((transaction: unknown) => void refuse(transaction));
      const reserved = await sql.reserve();
      refuse(reserved);
      reserved.release();
      await sql.end();
    }
  },

  async "calls do not pile up in an exhausted pool, and an aborted swap is never sent"({ url }) {
    await using pool = openPool(url, { max: 1 });
    // A pool with its own `connect` gets no separate connection.
    pool.connect = pool.connect.bind(pool);
    const witness = postgres(pool);
    await witness.read("k", NEVER);
    const held = await pool.connect();
    const errors = [];
    for (let call = 0; call < 50; call++) errors.push(await abandon((stop) => witness.swap("k", undefined, "v", stop)));
    const { waitingCount } = pool;
    held.release();
    assertEquals([waitingCount <= 3, errors.at(-1)?.name], [true, "AbortError"]);
    assertEquals(await eventually(() => witness.read("k", NEVER)), undefined);
    assertEquals([pool.totalCount, pool.idleCount], [1, 1]);
  },

  async "the server ends a statement that takes too long"({ url }) {
    await using pool = openPool(url);
    await postgres(pool).read("k", NEVER);
    await pool.query(`ALTER TABLE ${TABLE} ADD CHECK (pg_sleep(3600) IS NOT NULL)`);
    await assertRejects(() => postgres(pool).swap("k", undefined, "v", NEVER), Error, "statement timeout");
  },

  async "a connection that is lost during a call fails only that call"({ url }) {
    await using pool = openPool(url);
    await using holder = await openClient(url);
    await postgres(pool).read("k", NEVER);
    await holder.query(`ALTER TABLE ${TABLE} ADD CHECK (pg_sleep(3600) IS NOT NULL)`);
    const failed = assertRejects(() => postgres(pool).swap("k", undefined, "v", NEVER), Error, "terminat");
    const terminate = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
    await eventually(async () => assertEquals((await holder.query(terminate)).rowCount, 1));
    await failed;
    assertEquals(await postgres(pool).read("k", NEVER), undefined);
  },

  async "a replica is refused, with or without the table"(server) {
    await administer(server.url, "CREATE DATABASE bare");
    await using pool = openPool(server.url);
    await postgres(pool).swap("k", undefined, "v", NEVER);
    await demotePostgres(server);
    for (const url of [server.url, server.url.replace(/postgres$/u, "bare")]) {
      for (const open of LIBRARIES) {
        await using client = await open(url);
        const witness = postgres(client);
        for (const call of [() => witness.read("k", NEVER), () => witness.swap("k", "other", "w", NEVER)]) {
          assertMatch((await assertRejects(call, Error)).message, /replica.*connect the witness to the primary/u);
        }
      }
    }
  },
};

await serverTest(["postgres"], "postgres(): on a real server", async (t) => {
  // Only a synchronous commit reaches the log within this delay.
  await using server = await startPostgres({ settings: { fsync: "off", wal_writer_delay: "10s" } });
  await checkClients(server.url, t);
  for (const [name, check] of Object.entries(CASES)) {
    await administer(server.url, `DROP TABLE IF EXISTS ${TABLE}`);
    await t.step(name, () => check(server));
  }
});

await serverTest(["postgres"], "postgres(): no write joins the commits that wait for a standby", async () => {
  await using server = await startPostgres({
    settings: { fsync: "off", synchronous_standby_names: "absent", synchronous_commit: "local" },
  });
  await using local = openPool(server.url);
  await postgres(local).read("k", NEVER);
  await local.query("CREATE ROLE own IN ROLE pg_read_all_data, pg_write_all_data");
  await using pool = openPool(server.url, { options: "-c synchronous_commit=on -c role=own", query_timeout: 3000 });
  // Datadog's database monitoring puts a comment before each statement.
  pool.on("connect", (client) => {
    const query = client.query.bind(client);
    client.query = (config) => query({ ...config, text: `/*dddbs='shop'*/ ${config.text}` });
  });
  const witness = postgres(pool);
  await assertRejects(() => witness.swap("first", undefined, "v", NEVER), Error, "no answer");
  await assertRejects(() => witness.swap("k", undefined, "v", NEVER), Error, "synchronous standby");
  assertEquals(await witness.read("first", NEVER), undefined);
  const release = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
  assertEquals(await administer(server.url, release), [true]);
  assertEquals(await eventually(() => witness.swap("k", "other", "v", NEVER)), false);
});

await serverTest(["postgres", "pgbouncer"], "postgres(): behind PgBouncer in transaction mode", async (t) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  // No state of a session outlives a transaction.
  const settings = { default_pool_size: "2", server_round_robin: "1", server_reset_query_always: "1" };
  await using bouncer = await startPgBouncer(server, { settings });
  await checkClients(bouncer.url, t);
});
