/** All members find the same table, and notice when there are two. */

import { assert, assertEquals, assertRejects } from "@std/assert";
import { startPgBouncer, startPostgres } from "../../support/harness/servers.ts";
import { kindOf } from "../../src/contracts/failure_kind.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { postgres, type PostgresClient } from "../../src/witness/postgres.ts";
import type { TableOptions } from "../../src/witness/connection/table_options.ts";
import { COLUMNS, CREATION_LOCK } from "../../src/witness/postgres/creation.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { administer, asRole, LIBRARIES, openClient, openPool, watching } from "./postgres_clients.ts";
import { attach, eventually, NEVER, serverTest } from "./support.ts";

const OWN = "_democracy.democracy_witness";
const OLD = "public.democracy_witness";
const CREATE_OLD = `CREATE TABLE ${OLD} ${COLUMNS}`;
const CHOSEN = { schema: "billing", table: "leaders" };
const PLAIN_MOVE = await docBlock("sql", "-- As an administrator");
/** A database may have a view in the place of the old table. */
const VIEW = `CREATE VIEW ${OLD} WITH (security_invoker) AS SELECT * FROM ${OWN};
  GRANT SELECT, INSERT, UPDATE ON ${OLD} TO app`;
const MOVE = `CREATE SCHEMA _democracy; GRANT USAGE ON SCHEMA _democracy TO app;
  ALTER TABLE ${OLD} SET SCHEMA _democracy; ${VIEW}`;
const MERGE = `BEGIN; INSERT INTO ${OWN} SELECT * FROM ${OLD} ON CONFLICT DO NOTHING; DROP TABLE ${OLD}; COMMIT;`;

/** `app` may create schemas, `modest` only tables in `public`, and `anon` nothing. */
const ROLES = "CREATE ROLE app LOGIN; CREATE ROLE modest LOGIN; CREATE ROLE anon LOGIN";
const RIGHTS = "GRANT CREATE ON DATABASE scene TO app; GRANT CREATE ON SCHEMA public TO app, modest";

function witnessOf(client: PostgresClient, options?: TableOptions): Witness {
  return postgres(client, { ...options, proofs: false });
}

function tablesIn(url: string): Promise<unknown[]> {
  return administer(
    url,
    `SELECT schemaname || '.' || tablename FROM pg_tables
      WHERE schemaname NOT IN ('pg_catalog', 'information_schema') AND tablename <> 'democracy_fence' ORDER BY 1`,
  );
}

function remedyOf({ message }: Error): string {
  return message.split("Run as an administrator: ")[1]!;
}

/** Asserts that each kind of call reports a split, and returns the last error. The key `k` must hold `v`. */
async function assertSplit(witnesses: () => Witness, words: string): Promise<Error> {
  const errors = [
    await assertRejects(() => witnesses().swap("k", "v", "w", NEVER), Error, words),
    await assertRejects(() => witnesses().swap("k", undefined, "w", NEVER), Error, words),
    await assertRejects(() => witnesses().read("k", NEVER), Error, words),
  ];
  assertEquals(errors.map(kindOf), ["split", "split", "split"]);
  return errors.at(-1)!;
}

/** Lets the members queue for the lock in this order, each after it has found no table, and then swap. */
async function race(url: string, members: readonly Witness[]): Promise<PromiseSettledResult<boolean>[]> {
  await using holder = await openClient(url);
  await holder.query(`SELECT pg_advisory_lock(${CREATION_LOCK})`);
  const swaps: Promise<PromiseSettledResult<boolean>[]>[] = [];
  for (const member of members) {
    swaps.push(Promise.allSettled([member.swap("k", undefined, "v", NEVER)]));
    await eventually(async () =>
      assertEquals((await holder.query("SELECT FROM pg_locks WHERE NOT granted")).rowCount, swaps.length)
    );
  }
  await holder.query("SELECT pg_advisory_unlock_all()");
  return (await Promise.all(swaps)).flat();
}

/** Each gets a new database. */
const CASES: Record<string, (url: string) => Promise<void>> = {
  async "a steady call is one statement, and asking for the table creates nothing"(url) {
    await using pool = openPool(url);
    let statements = 0;
    watching(pool, () => statements++);
    for (const options of [{}, CHOSEN]) {
      const [witness, key, before] = [witnessOf(pool, options), JSON.stringify(options), await tablesIn(url)];
      assertEquals([await witness.peek(key, NEVER), await tablesIn(url)], [undefined, before]);
      await witness.swap(key, "none", "v", NEVER);
      statements = 0;
      assert(await witness.swap(key, undefined, "v", NEVER) && await witness.swap(key, "v", "w", NEVER));
      assertEquals([await witness.read(key, NEVER), statements], ["w", 3]);
      await using anon = openPool(asRole(url, "anon"));
      await assertRejects(() => witnessOf(anon, options).peek(key, NEVER), Error, "may not use");
    }
    assertEquals(await tablesIn(url), [OWN, "billing.leaders"]);
  },

  async "the released table stays in use, also by a role without rights on it"(url) {
    await administer(url, `${CREATE_OLD}; INSERT INTO ${OLD} VALUES ('k', 'v')`);
    await using pool = openPool(asRole(url, "app"));
    const error = await assertRejects(() => witnessOf(pool).read("k", NEVER), Error, `may not use the table ${OLD}`);
    await administer(url, remedyOf(error));
    for (const options of [{}, { schema: "_democracy" }]) {
      assertEquals(await witnessOf(pool, options).read("k", NEVER), "v");
    }
    assertEquals(await tablesIn(url), [OLD]);
  },

  async "public serves only if no schema may be created, and nothing asks for another"(url) {
    await using pool = openPool(asRole(url, "modest"));
    for (const options of [CHOSEN, { schema: "_democracy" }, { table: "leaders" }]) {
      await assertRejects(() => witnessOf(pool, options).read("k", NEVER), Error, "may not create");
    }
    await administer(url, "CREATE SCHEMA _democracy");
    await assertRejects(() => witnessOf(pool).read("k", NEVER), Error, `may not create the table ${OWN}`);
    await administer(url, "DROP SCHEMA _democracy");
    await checkWitness(witnessOf(pool));
    assertEquals(await tablesIn(url), [OLD]);
  },

  async "a member that has to use public warns, with statements that move the table"(url) {
    await using pool = openPool(asRole(url, "modest"));
    const witness = witnessOf(pool);
    const warnings = await attach(witness);
    assert(await witness.swap("k", undefined, "text", NEVER));
    assertEquals(warnings.length, 1);
    await administer(url, warnings[0].split("administrator: ")[1].replace("ROLE", "modest"));
    assertEquals([await witness.read("k", NEVER), await tablesIn(url), warnings.length], ["text", [OWN], 1]);
  },

  async "roles with and without the right to a schema race to one table, at any isolation level"(url) {
    for (const [index, level] of ["serializable", "repeatable read", "read committed"].entries()) {
      await administer(url, `ALTER DATABASE scene SET default_transaction_isolation = '${level}'`);
      await using app = await LIBRARIES[index % LIBRARIES.length]!(asRole(url, "app"));
      await using modest = await LIBRARIES[index % LIBRARIES.length]!(asRole(url, "modest"));
      for (const [order, table] of [[[app, modest], OWN], [[modest, app], OLD]] as const) {
        const [first, second] = await race(url, order.map((client) => witnessOf(client)));
        assertEquals([first, await tablesIn(url)], [{ status: "fulfilled", value: true }, [table]]);
        assert(String(Object(second).reason).includes(`may not use the table ${table}`), Deno.inspect(second));
        await administer(url, `DROP TABLE ${table}; DROP SCHEMA IF EXISTS _democracy CASCADE`);
      }
    }
  },

  async "default privileges give no other role a right in public, and PUBLIC none anywhere"(url) {
    await administer(
      url,
      `ALTER DEFAULT PRIVILEGES FOR ROLE app, modest GRANT ALL ON TABLES TO PUBLIC;
      ALTER DEFAULT PRIVILEGES FOR ROLE app, modest IN SCHEMA public GRANT ALL ON TABLES TO anon;
      ALTER DEFAULT PRIVILEGES FOR ROLE app GRANT ALL ON SCHEMAS TO PUBLIC`,
    );
    const mayUse = (table: string) => `has_table_privilege('anon', '${table}', 'SELECT, INSERT, UPDATE, DELETE')`;
    const mayEnter = (schema: string) => `has_schema_privilege('anon', '${schema}', 'USAGE, CREATE')`;
    await using modest = openPool(asRole(url, "modest"));
    await witnessOf(modest).read("k", NEVER);
    assertEquals(await administer(url, `SELECT ${mayUse(OLD)}, ${mayEnter("public")}`), [false, true]);
    await modest.query(`DROP TABLE ${OLD}`);
    await using app = openPool(asRole(url, "app"));
    await witnessOf(app).read("k", NEVER);
    assertEquals(await administer(url, `SELECT ${mayUse(OWN)}, ${mayEnter("_democracy")}`), [false, false]);
  },

  async "a role called democracy still creates its own tables in public"(url) {
    await administer(url, "CREATE ROLE democracy LOGIN IN ROLE app");
    await using pool = openPool(asRole(url, "democracy"));
    await witnessOf(pool).read("k", NEVER);
    await pool.query("CREATE TABLE users ()");
    assertEquals(await tablesIn(url), [OWN, "public.users"]);
  },

  async "an old table beside ours stops every call, until the remedy"(url) {
    for (const open of LIBRARIES) {
      await using client = await open(url);
      await witnessOf(client).swap("k", undefined, "v", NEVER);
      const running = Array.from({ length: 4 }, () => witnessOf(client));
      for (const witness of running) await witness.read("k", NEVER);
      await administer(url, `${CREATE_OLD}; INSERT INTO ${OLD} VALUES ('k', 'old'), ('other', 'old')`);
      await assertRejects(() => running[3]!.swap("new", undefined, "v", NEVER), Error, "both");
      let next = 0;
      await assertSplit(() => running[next++]!, "both");
      await assertSplit(() => running[0]!, "both");
      await using anon = await open(asRole(url, "anon"));
      const error = await assertSplit(() => witnessOf(anon), `both ${OWN} and ${OLD}`);
      assertEquals(remedyOf(error), MERGE);
      await administer(url, MERGE);
      const texts = await Promise.all(["k", "other", "new"].map((key) => running[0]!.read(key, NEVER)));
      assertEquals(texts, ["v", "old", undefined]);
    }
  },

  async "a running member follows a move, with or without the view, and replaces a dropped schema"(url) {
    await using pool = openPool(asRole(url, "app"));
    const witness = witnessOf(pool, { schema: "public" });
    assert(await witness.swap("k", undefined, "0", NEVER));
    const changes = [MOVE, `DROP VIEW ${OLD}`, VIEW, `DROP VIEW ${OLD}; ALTER TABLE ${OWN} SET SCHEMA public`];
    for (const [index, change] of [...changes, PLAIN_MOVE].entries()) {
      await administer(url, change);
      assert(await witness.swap("k", `${index}`, `${index + 1}`, NEVER), change);
      assertEquals(await witnessOf(pool).read("k", NEVER), `${index + 1}`);
    }
    await administer(url, "DROP SCHEMA _democracy CASCADE");
    assertEquals([await witness.read("k", NEVER), await tablesIn(url)], [undefined, [OLD]]);
  },

  async "a view of a chosen table leads members without options to it, and conflicts with ours"(url) {
    await using pool = openPool(url);
    const [chosen, plain] = [witnessOf(pool, CHOSEN), witnessOf(pool)];
    await chosen.swap("k", undefined, "v", NEVER);
    await pool.query(VIEW.replace(OWN, "billing.leaders"));
    await checkWitness(chosen, { second: plain });
    await pool.query(`CREATE SCHEMA _democracy; CREATE TABLE ${OWN} ${COLUMNS}`);
    await assertSplit(() => plain, "both");
  },

  async "a chosen table is refused for a key that a usual table has"(url) {
    await using pool = openPool(url);
    const chosen = witnessOf(pool, CHOSEN);
    await witnessOf(pool).swap("k", undefined, "v", NEVER);
    await assertSplit(() => chosen, `${OWN} has a record "k"`);
    assertEquals(await tablesIn(url), [OWN]);
    await pool.query(`DELETE FROM ${OWN}`);
    assert(await chosen.swap("k", undefined, "v", NEVER));
    await pool.query(`${CREATE_OLD}; INSERT INTO ${OLD} VALUES ('k', 'old')`);
    await assertSplit(() => chosen, `${OLD} has a record "k"`);
    assertEquals(await administer(url, "SELECT value FROM billing.leaders"), ["v"]);
    await checkWitness(chosen);
    // Tables that a role may not read do not hinder it.
    await using app = openPool(asRole(url, "app"));
    await checkWitness(witnessOf(app, { schema: "shop" }));
  },

  async "any name is only a name, also in the remedy"(url) {
    for (const [index, open] of LIBRARIES.entries()) {
      const options = { schema: `My "a.b' \\ $$ $1 %s ${index}`, table: `${"ü".repeat(31)};` };
      await using owner = await open(url);
      await using anon = await open(asRole(url, "anon"));
      await witnessOf(owner, options).read("k", NEVER);
      assert((await tablesIn(url)).includes(`${options.schema}.${options.table}`));
      await administer(url, remedyOf(await assertRejects(() => witnessOf(anon, options).read("k", NEVER), Error)));
      await checkWitness(witnessOf(owner, options), { second: witnessOf(anon, options) });
    }
  },
};

await serverTest(["postgres"], "the table in Postgres", async ({ step }) => {
  await using server = await startPostgres({ settings: { fsync: "off" } });
  const url = new URL("scene", server.url).href;
  await administer(server.url, ROLES);
  for (const [name, check] of Object.entries(CASES)) {
    await administer(server.url, "CREATE DATABASE scene");
    await administer(url, RIGHTS);
    await step(name, () => check(url));
    await administer(server.url, "DROP DATABASE scene WITH (FORCE)");
  }
});

await serverTest(["postgres", "pgbouncer"], "the table: a race behind PgBouncer leaves no lock", async () => {
  await using server = await startPostgres({
    settings: { fsync: "off", default_transaction_isolation: "serializable" },
  });
  await using bouncer = await startPgBouncer(server);
  await using stack = new AsyncDisposableStack();
  const members: Witness[] = [];
  for (const open of LIBRARIES) {
    members.push(witnessOf(stack.use(await open(bouncer.url)), members.length > 0 ? { schema: "public" } : {}));
  }
  const outcomes = (await race(server.url, members)).map((outcome) => Object(outcome).value);
  assertEquals([outcomes.sort(), await tablesIn(server.url)], [[...members.slice(1).map(() => false), true], [OWN]]);
  assertEquals(await administer(server.url, "SELECT pid FROM pg_locks WHERE locktype = 'advisory'"), []);
});
