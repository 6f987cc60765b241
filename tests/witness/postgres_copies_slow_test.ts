import { assert, assertEquals, assertMatch } from "@std/assert";
import { block } from "../../support/harness/blocked.ts";
import { capture } from "../../support/base/process.ts";
import { freePort, startPgBouncer, startPostgres } from "../../support/harness/servers.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { postgres } from "../../src/witness/postgres.ts";
import { ending, openClient, openPool, pg, PG_VERSIONS, POSTGRES_JS_VERSIONS, postgresJs } from "./postgres_clients.ts";
import { eventually, serverTest } from "./support.ts";
import { join } from "./url_support.ts";

const NO_PROOFS = { proofs: false };
const SUPPORT = import.meta.resolve("./postgres_clients.ts");

async function assertAnswers(witness: Witness): Promise<void> {
  const [key, signal] = [crypto.randomUUID(), AbortSignal.timeout(20_000)];
  assert(await witness.swap(key, undefined, "text", signal));
  assertEquals(await witness.read(key, signal), "text");
}

const CASES: Record<string, (url: string, administrator: pg.Client) => Promise<void>> = {
  async "a Pool is copied with its password function and listeners, until the member closes"(url, admin) {
    const { hostname: host, port } = new URL(url);
    const login = { host, port: Number(port), user: "guest", database: "postgres", password: () => "hunter2" };
    const sessions = async (): Promise<unknown> =>
      (await admin.query("SELECT FROM pg_stat_activity WHERE usename = 'guest'")).rowCount;
    for (const driver of PG_VERSIONS) {
      class AppPool extends driver.Pool {
        constructor(max: number) {
          super({ ...login, max });
        }
      }
      await using pool = ending(new AppPool(1).on("connect", (client) => void client.query("SET ROLE postgres")));
      const witness = postgres(pool, NO_PROOFS);
      using member = await join(witness);
      await assertAnswers(witness);
      await eventually(async () => assertEquals([await sessions(), pool.totalCount], [1, 0]));
      const held = await pool.connect();
      await assertAnswers(witness).finally(() => held.release());
      assertEquals([await sessions(), member.warnings], [2, []]);
      member[Symbol.dispose]();
      await eventually(async () => assertEquals(await sessions(), 1));
    }
  },

  async "a block of the main thread does not count against a login"(url) {
    const { hostname: host, port } = new URL(url);
    const password = () => (block(5100), "hunter2");
    await using pool = ending(new pg.Pool({ host, port: Number(port), user: "guest", database: "postgres", password }));
    const witness = postgres(pool.on("connect", (client) => void client.query("SET ROLE postgres")), NO_PROOFS);
    using member = await join(witness);
    await assertAnswers(witness);
    assertEquals([pool.totalCount, member.warnings], [0, []]);
  },

  async "a busy instance of postgres is copied"(url, administrator) {
    for (const driver of POSTGRES_JS_VERSIONS) {
      await using sql = ending(driver(url, { max: 1, onnotice() {} }));
      const witness = postgres(sql, { proofs: false, driver });
      using member = await join(witness);
      await administrator.query("SELECT pg_advisory_lock(1)");
      const queued = sql.unsafe("SELECT pg_advisory_xact_lock(1)").execute();
      await assertAnswers(witness).finally(() => administrator.query("SELECT pg_advisory_unlock(1)"));
      await queued;
      assertEquals(member.warnings, []);
    }
  },

  async "at the connection limit, calls go through the pool, and the member warns"(url, administrator) {
    await administrator.query("CREATE ROLE limited LOGIN CONNECTION LIMIT 1 IN ROLE postgres");
    await using pool = openPool(url.replace("postgres@", "limited@"), { max: 1 });
    const witness = postgres(pool, NO_PROOFS);
    using member = await join(witness);
    await pool.query("SELECT 1");
    await assertAnswers(witness);
    assertMatch(member.warnings.join(), /no free connection/u);
  },

  async "what cannot be copied is used, with a warning"(url) {
    await using client = await openClient(url);
    await using pool = openPool(url);
    await using sql = ending(postgresJs(url));
    const standIn = { totalCount: 0, query: pool.query.bind(pool), connect: () => pool.connect() };
    const witnesses: [Witness, RegExp][] = [
      [postgres(client, NO_PROOFS), /a single Client/u],
      [postgres(standIn, NO_PROOFS), /cannot copy this kind of pool/u],
      [postgres(Object.assign(Object.create(pool), { connect: standIn.connect }), NO_PROOFS), /cannot copy/u],
      [
        postgres(Object.assign(Object.create(pool), { newClient: pool.newClient.bind(pool) }), NO_PROOFS),
        /cannot copy/u,
      ],
    ];
    for (const driver of POSTGRES_JS_VERSIONS.slice(1)) {
      witnesses.push([postgres(sql, { proofs: false, driver }), /cannot load this version/u]);
    }
    for (const [witness, expected] of witnesses) {
      using member = await join(witness);
      assertMatch(member.warnings.join(), expected);
      await assertAnswers(witness);
    }
  },

  async "the witnesses of one pool share their connections"(url) {
    let opened = 0;
    await using pool = openPool(url).on("connect", () => opened++);
    await Promise.all(Array.from({ length: 50 }, () => assertAnswers(postgres(pool))));
    assert(opened <= 4, `${opened} connections`);
  },

  async "a copy of an instance with several hosts passes one that is down"(url) {
    for (const driver of POSTGRES_JS_VERSIONS) {
      await using sql = ending(driver(url.replace("@", `@127.0.0.1:${await freePort()},`)));
      const witness = postgres(sql, { proofs: false, driver });
      using _member = await join(witness);
      await assertAnswers(witness);
    }
  },

  async "a program that ends its pool exits, although it has a copy"(url) {
    // The timer does not hold the process, so it fires only if something else does.
    const program = `import { pg, POSTGRES_JS_VERSIONS } from "${SUPPORT}";
      import { postgres } from "${import.meta.resolve("../../src/witness/postgres.ts")}";
      const read = (client, driver) => postgres(client, { driver }).read("k", new AbortController().signal);
      for (const driver of POSTGRES_JS_VERSIONS) {
        const sql = driver("${url}", { max: 1 });
        await sql.begin(() => read(sql, driver));
        await sql.end();
      }
      const pool = new pg.Pool({ connectionString: "${url}", max: 1 });
      const held = await pool.connect();
      await read(pool);
      held.release();
      await pool.end();
      Deno.unrefTimer(setTimeout(() => Deno.exit(1), 5000));`;
    const { ok, stderr } = await capture(Deno.execPath(), ["eval", "--quiet", program], { timeout: 60_000 });
    assert(ok, stderr);
  },
};

await serverTest(["postgres"], "postgres(pool): the application's queue", async ({ step }) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  await server.stop();
  const rules = "host all guest samenet scram-sha-256\nhost all all samenet trust\n";
  await Deno.writeTextFile(`${server.folder}/pg_hba.conf`, rules);
  await server.start();
  await using administrator = await openClient(server.url);
  await administrator.query("CREATE ROLE guest LOGIN NOINHERIT PASSWORD 'hunter2' IN ROLE postgres");
  for (const [name, check] of Object.entries(CASES)) await step(name, () => check(server.url, administrator));
});

await serverTest(
  ["postgres", "pgbouncer"],
  "postgres(pool): a pool that holds all of a pooler's sessions is shared",
  async () => {
    await using server = await startPostgres({ settings: { fsync: "off" } });
    await using bouncer = await startPgBouncer(server, { settings: { pool_mode: "session", default_pool_size: "1" } });
    await using pool = openPool(bouncer.url, { max: 1, idleTimeoutMillis: 0 });
    await pool.query("SELECT 1");
    const witness = postgres(pool, NO_PROOFS);
    using member = await join(witness);
    await assertAnswers(witness);
    assertMatch(member.warnings.join(), /no free connection/u);
  },
);
