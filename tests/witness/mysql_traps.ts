/**
 * The traps that MariaDB and MySQL share.
 *
 * @module
 */

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { inspect } from "node:util";
import type { Server } from "../../support/harness/servers.ts";
import type { Witness } from "../../src/contracts/witness.ts";
import { checkWitness } from "../../src/testing/check_witness.ts";
import { mysql, type MysqlTableOptions } from "../../src/witness/mysql.ts";
import { MYSQL_KIND } from "../../src/witness/mysql/kind.ts";
import type { StoreConnection } from "../../src/witness/connection/store_connection.ts";
import { callbacks, promises } from "./mysql_clients.ts";
import { eventually, NEVER } from "./support.ts";
import { join } from "./url_support.ts";

/** Runs statements, and returns the rows of the last one as arrays. */
export type Sql = ((text: string) => Promise<unknown[][]>) & AsyncDisposable;

/** Opens a connection for the test's own statements. */
export async function openSql(url: string): Promise<Sql> {
  const connection = await promises.createConnection({ uri: url, multipleStatements: true, rowsAsArray: true });
  const sql = async (text: string) => (await connection.query(text))[0] as unknown[][];
  return Object.assign(sql, { [Symbol.asyncDispose]: () => connection.end() });
}

export function byUrl(url: string, options: MysqlTableOptions = {}): Witness {
  return mysql(url, { ...options, proofs: false, driver: callbacks });
}

/** Reads once, and disconnects. Resolves with "works", or with the error's message. */
export async function outcomeAt(url: string, options: MysqlTableOptions = {}): Promise<string> {
  const witness = byUrl(url, options);
  using _member = await join(witness);
  return await witness.read("billing", NEVER).then(() => "works", (error: Error) => error.message);
}

/** Starts calls, and waits until as many statements with this verb have reached the server. MariaDB refuses them at once. */
async function whenSent<Value>(sql: Sql, verb: string, count: number, start: () => Value): Promise<[Value]> {
  const sent = async () => Number((await sql(`SHOW GLOBAL STATUS LIKE 'Com_${verb}'`))[0]![1]);
  const [before, calls] = [await sent(), start()];
  await eventually(async () => assert(await sent() >= before + count));
  return [calls];
}

interface Scene {
  readonly server: Server;
  readonly url: string;
  readonly sql: Sql;
  readonly witness: Witness;
  /** Reads a text past the witness. It is empty if there is none. */
  stored(key: string): Promise<string>;
  /** Sets a global variable until the result is disposed of. */
  withGlobal(name: string, value: string): Promise<AsyncDisposable>;
}

/** Each goes on from the rows that the ones before have left. */
const TRAPS: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  "a look creates nothing, and members that start together create one table and one record": async ({ url, sql }) => {
    const looker = byUrl(url) as StoreConnection;
    assertEquals(await looker.peek("first", NEVER), undefined);
    assertEquals(await sql("SHOW TABLES"), []);
    const swaps = Array.from({ length: 8 }, async (_, index) => {
      const rival = byUrl(url);
      using _rival = await join(rival);
      return await rival.swap("first", undefined, `${index}`, NEVER);
    });
    const outcomes = await Promise.all(swaps);
    assertEquals(outcomes.filter(Boolean).length, 1);
    assertEquals(await looker.peek("first", NEVER), `${outcomes.indexOf(true)}`);
    await looker.close();
  },
  "keys are exact, an empty text is a text, and nothing is cut short": async ({ url, witness, withGlobal }) => {
    const keys = ["k", "K", "k ", "é", "e\u0301", "e", "🗳", "😀", "'\\?", "k".repeat(767)];
    for (const key of keys) assert(await witness.swap(key, undefined, key, NEVER), key);
    for (const key of keys) assertEquals(await witness.read(key, NEVER), key);
    assert(await witness.swap("k", "k", "", NEVER));
    assertEquals(await witness.read("k", NEVER), "");
    assertEquals([await witness.swap("k", "", "", NEVER), await witness.swap("k", "x", "x", NEVER)], [true, false]);
    await using _mode = await withGlobal("sql_mode", "''");
    const error = await assertRejects(
      () => byUrl(url).swap("x".repeat(768), undefined, "secret", NEVER),
      Error,
      "long",
    );
    assert(!inspect(error, { depth: 9 }).includes("736563726574"), "the error should not hold the text");
  },
  "the settings of the client and of the server change nothing": async ({ url, withGlobal }) => {
    await using _mode = await withGlobal("sql_mode", "'NO_BACKSLASH_ESCAPES,ANSI'");
    await using _commit = await withGlobal("autocommit", "0");
    const pool = callbacks.createPool({
      uri: url,
      charset: "latin1",
      flags: ["-FOUND_ROWS"],
      namedPlaceholders: true,
      nestTables: true,
      queryFormat: () => "SELECT 1",
      typeCast: () => "cast",
    });
    const options = { table: "選挙 `:a?", proofs: false };
    const own = mysql(pool, options);
    using _own = await join(own);
    await checkWitness(own, { second: byUrl(url, options) });
    assert(await own.swap("same", undefined, "a", NEVER) && await own.swap("same", "a", "a", NEVER));
    pool.end();
  },
  "a full pool and an open transaction neither delay nor undo a swap": async ({ url, stored }) => {
    const pool = promises.createPool({ uri: url, connectionLimit: 1 });
    const [held, single] = [await pool.getConnection(), await promises.createConnection(url)];
    const plain = callbacks.createConnection(url);
    for (const each of [held, single, plain.promise()]) await each.beginTransaction();
    for (const [index, client] of [pool, held, single, plain].entries()) {
      const own = mysql(client, { proofs: false });
      using _own = await join(own);
      assert(await own.swap(`client ${index}`, undefined, "kept", AbortSignal.timeout(20_000)));
      assertEquals(await stored(`client ${index}`), "kept");
    }
    await Promise.all([pool.end(), single.end(), plain.promise().end()]);
  },
  "a read never sees a write that is rolled back": async ({ url, sql }) => {
    await sql("SET GLOBAL TRANSACTION ISOLATION LEVEL READ UNCOMMITTED");
    await sql("BEGIN; UPDATE democracy_witness SET value = 'dirty' WHERE `key` = 'K'");
    const [reading] = await whenSent(sql, "select", 2, () => byUrl(url).read("K", NEVER));
    await sql("ROLLBACK; SET GLOBAL TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    assertEquals(await reading, "K");
  },
  "inserts that deadlock have one winner": async ({ url, sql }) => {
    await sql("BEGIN; INSERT INTO democracy_witness VALUES ('race', 'undone')");
    const [swaps] = await whenSent(
      sql,
      "insert_select",
      3,
      () => ["a", "b", "c"].map((text) => byUrl(url).swap("race", undefined, text, NEVER)),
    );
    await sql("ROLLBACK");
    assertEquals((await Promise.all(swaps)).filter(Boolean).length, 1);
  },
  "the voters' calls pass jobs that wait": async ({ url, sql, witness }) => {
    assert(await witness.swap("a/jobs/held", undefined, "0", NEVER));
    await sql("BEGIN; UPDATE democracy_witness SET value = '1' WHERE `key` = 'a/jobs/held'");
    const own = byUrl(url);
    using _member = await join(own, "K");
    const [jobs] = await whenSent(
      sql,
      "select",
      1,
      () => Array.from({ length: 20 }, () => own.read("a/jobs/held", NEVER)),
    );
    assertEquals(await own.read("K", NEVER), "K");
    await sql("COMMIT");
    assertEquals(new Set(await Promise.all(jobs)), new Set(["1"]));
  },
  "a read-only server is refused, even with SUPER": async ({ url, sql, witness, stored, withGlobal }) => {
    await using _replica = await withGlobal("read_only", "1");
    await assertRejects(() => witness.read("K", NEVER), Error, "primary");
    await assertRejects(() => witness.swap("K", "K", "lost", NEVER), Error, "primary");
    await assertRejects(() => witness.swap("new", undefined, "lost", NEVER), Error, "primary");
    assertEquals([await stored("K"), await stored("new")], ["K", ""]);
    assertMatch(await outcomeAt(url, { table: "errant" }), /primary/u);
    assertEquals(await sql("SHOW TABLES LIKE 'errant'"), []);
  },
  "a table that would confuse keys or lose writes is refused": async ({ url, sql }) => {
    const layouts = [
      "(`key` VARCHAR(191) PRIMARY KEY, value BLOB)",
      "(`key` VARBINARY(767) PRIMARY KEY, value TEXT)",
      "(`key` VARBINARY(767), value BLOB)",
      "(`key` VARBINARY(767) PRIMARY KEY, value BLOB) ENGINE=MyISAM",
    ];
    for (const [index, layout] of layouts.entries()) {
      await sql(`CREATE TABLE wrong${index} ${layout}`);
      assertMatch(await outcomeAt(url, { table: `wrong${index}` }), /must be defined as/u);
    }
  },
  "a login without rights is told what to run, and a wrong password is not shown": async ({ url, sql }) => {
    await sql("CREATE USER shop@'127.0.0.1' IDENTIFIED BY 'p@ss'; GRANT SELECT ON app.* TO shop@'127.0.0.1'");
    const login = `${url.replace("root@", "shop:p%40ss@")}?allowPublicKeyRetrieval=true`;
    const [, statements] = (await outcomeAt(login, { schema: "own" })).split("Run as an administrator: ");
    await sql(statements!);
    await checkWitness(byUrl(login, { schema: "own" }));
    const error = await assertRejects(
      () => byUrl(login.replace("p%40ss", "hunter2")).read("k", NEVER),
      Error,
      "denied",
    );
    assert(MYSQL_KIND.isDenial(error.cause as Error));
    assert(!inspect(error, { depth: 9 }).includes("hunter2"));
  },
  "a socket works, and a missing database is named": async ({ server, url }) => {
    for (const socket of [`socket=(${server.folder}/mysql.sock)`, `socketPath=${server.folder}/mysql.sock`]) {
      assertEquals(await outcomeAt(`mysql://root@localhost:${server.port}/app?connection_limit=5&${socket}`), "works");
    }
    assertMatch(await outcomeAt(url.replace("/app", "")), /no database is named/u);
    assertEquals(await outcomeAt(url.replace("/app", ""), { schema: "made" }), "works");
  },
  "a member hears of a setting that loses writes": async ({ url, withGlobal }) => {
    const warnings = async (): Promise<string> => {
      const own = byUrl(url);
      using member = await join(own);
      await own.read("K", NEVER);
      return member.warnings.join();
    };
    assertEquals(await warnings(), "");
    await using _flush = await withGlobal("innodb_flush_log_at_trx_commit", "2");
    assertMatch(await warnings(), /innodb_flush_log_at_trx_commit is 2/u);
  },
};

/** Runs each trap as a step. */
export async function runTraps(server: Server, { step }: Deno.TestContext): Promise<void> {
  const { url } = server;
  await using sql = await openSql(url);
  const stored = async (key: string) =>
    String(await sql(`SELECT value FROM democracy_witness WHERE \`key\` = '${key}'`));
  const withGlobal = async (name: string, value: string): Promise<AsyncDisposable> => {
    await sql(`SET @${name} = @@global.${name}; SET GLOBAL ${name} = ${value}`);
    return { [Symbol.asyncDispose]: async () => void await sql(`SET GLOBAL ${name} = @${name}`) };
  };
  const witness = byUrl(url);
  using _member = await join(witness);

  const scene: Scene = { server, url, sql, witness, stored, withGlobal };
  for (const [name, trap] of Object.entries(TRAPS)) await step(name, () => trap(scene));
}
