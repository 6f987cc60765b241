/** Postgres logs each write that it refuses, so few may reach a read-only server. */

import { assert, assertEquals, assertRejects } from "@std/assert";
import { postgres } from "../../src/witness/postgres.ts";
import { demotePostgres, startPgBouncer, startPostgres } from "../../support/harness/servers.ts";
import { administer, ending, openClient, pg, postgresJs } from "./postgres_clients.ts";
import { eventually, NEVER, serverTest } from "./support.ts";

const SETTINGS = { settings: { fsync: "off" } };
const SETTING = "default_transaction_read_only";
const REFUSALS = 10;

/** A `Client` of `pg` that counts the statements that the server refuses, each of which it also logs. */
function countingClient() {
  return class Client extends pg.Client {
    static refused = 0;
    query(...args) {
      return super.query(...args)?.catch((error) => {
        if (error.code === "25006") Client.refused++;
        throw error;
      });
    }
  };
}

/** A pool that the witness cannot copy, and so borrows from. */
class SharedPool extends pg.Pool {
  connect(...args) {
    return super.connect(...args);
  }
}

function openCounting(connectionString, Pool = pg.Pool) {
  const pool = new Pool({ connectionString, Client: countingClient(), max: 1, idleTimeoutMillis: 0 });
  return ending(pool.on("error", () => {}));
}

const storeAt = (urlOrClient, options) => postgres(urlOrClient, { proofs: false, ...options });
const write = (store) => store.swap(crypto.randomUUID(), undefined, "text", NEVER);

async function failOften(call) {
  for (let count = 0; count < 3 * REFUSALS; count++) await assertRejects(call, Error, "session is read-only");
}

async function setReadOnly({ url }, value) {
  await administer(url, `ALTER SYSTEM SET ${SETTING} = ${value}`);
  await administer(url, "SELECT pg_reload_conf()");
  // A new session has the value only after the server has signalled all open ones.
  await eventually(async () => assertEquals(await administer(url, `SHOW ${SETTING}`), [value]));
}

await serverTest(["postgres"], "a read-only server gets ten writes, and the next once it is writable", async (t) => {
  await using server = await startPostgres(SETTINGS);
  await write(storeAt(server.url, { driver: pg }));
  const assertBounded = async (client, refused) => {
    const store = storeAt(client);
    for (const _episode of [1, 2]) {
      await setReadOnly(server, "on");
      const before = refused();
      await failOften(() => write(store));
      assertEquals(refused() - before, REFUSALS);
      await setReadOnly(server, "off");
      assert(await write(store));
    }
  };
  for (const Pool of [pg.Pool, SharedPool]) {
    await t.step(Pool === SharedPool ? "a borrowed pool" : "a copied pool", async () => {
      await using pool = openCounting(server.url, Pool);
      await assertBounded(pool, () => pool.Client.refused);
    });
  }
  await t.step("a single client", async () => {
    const Client = countingClient();
    await using client = await openClient(server.url, { Client });
    await assertBounded(client, () => Client.refused);
  });
  await t.step("the package postgres", async () => {
    let inserts = 0;
    await using sql = ending(postgresJs(server.url, { debug: (_, text) => inserts += text.includes("INSERT INTO") }));
    await assertBounded(sql, () => inserts);
  });
});

await serverTest(["postgres"], "other refusals of a read-only session are bounded too", async (t) => {
  await using server = await startPostgres(SETTINGS);
  await write(storeAt(server.url, { driver: pg }));

  await t.step("a read that would create the table", async () => {
    await using pool = openCounting(server.url);
    const store = storeAt(pool, { table: "missing" });
    await setReadOnly(server, "on");
    await failOften(() => store.read("billing", NEVER));
    assertEquals(pool.Client.refused, REFUSALS);
    await setReadOnly(server, "off");
    assertEquals(await store.read("billing", NEVER), undefined);
  });

  await t.step("a borrowed session that stays read-only is replaced, also without a member", async () => {
    await using pool = openCounting(server.url, SharedPool);
    const store = storeAt(pool);
    await failOften(async () => {
      await pool.query(`SET ${SETTING} = on`);
      await write(store);
    });
    assert(await write(store));
  });

  await t.step("a standby", async () => {
    await demotePostgres(server);
    await using pool = openCounting(server.url);
    const store = storeAt(pool);
    await failOften(() => write(store));
    assertEquals(pool.Client.refused, REFUSALS);
  });
});

await serverTest(["postgres", "pgbouncer"], "a pooler's read-only sessions", async (t) => {
  await using server = await startPostgres(SETTINGS);
  await write(storeAt(server.url, { driver: pg }));
  const size = 4;
  const settings = { default_pool_size: `${size}`, server_round_robin: "1" };
  await using pooler = await startPgBouncer(server, { settings });
  await using pool = openCounting(pooler.url);
  const store = storeAt(pool);
  // Open transactions hold all the sessions at once, so that each is reached.
  const leak = async (values) => {
    await using stack = new AsyncDisposableStack();
    const clients = await Promise.all(values.map(async () => stack.use(await openClient(pooler.url))));
    for (const [index, client] of clients.entries()) await client.query(`BEGIN; SET ${SETTING} = ${values[index]}`);
    for (const client of clients) await client.query("COMMIT");
  };

  await t.step("get ten writes if another client has left the setting on all", async () => {
    await leak(Array(size).fill("on"));
    await failOften(() => write(store));
    assertEquals(pool.Client.refused, REFUSALS);
  });

  await t.step("do not keep writes from the one writable session", async () => {
    await leak(["off", ...Array(size - 1).fill("on")]);
    for (let stored = 0, tries = 0; stored < REFUSALS; tries++) {
      assert(tries < 50 * REFUSALS, `only ${stored} writes were stored`);
      stored += await write(store).then(Number, () => 0);
    }
  });
});
