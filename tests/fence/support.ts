/** Databases and holders for the tests of the fence. */

import { fence } from "../../src/fence/mod.ts";
import { docBlock } from "../../support/harness/doc_pages.ts";
import { promises as mysql } from "../witness/mysql_clients.ts";
import { openPool } from "../witness/postgres_clients.ts";
import { optionsFor } from "./holders.ts";

export { altered, leads, listening, optionsFor, unaware } from "./holders.ts";

/** The statement with which the manual creates the table in MySQL. */
export const MYSQL_TABLE = await docBlock("sql", "CREATE TABLE democracy_fence");

/** Opens a pool of `pg` or `mysql2`. */
export function openDatabase(url: string) {
  const isPostgres = url.startsWith("postgres");
  const pool = isPostgres ? openPool(url) : mysql.createPool(url);
  const rows = async (sql, on = pool) => (await on.query(sql))[isPostgres ? "rows" : 0];

  /** Disposal rolls back what is not committed. */
  async function begin(level = "READ COMMITTED") {
    const tx = await (isPostgres ? pool.connect() : pool.getConnection());
    const statements = ["BEGIN", `SET TRANSACTION ISOLATION LEVEL ${level}`];
    for (const sql of isPostgres ? statements : statements.reverse()) await tx.query(sql);
    const end = () => tx.query("ROLLBACK").then(() => tx.release(), () => tx.release(true));
    return Object.assign(tx, { [Symbol.asyncDispose]: end });
  }

  return {
    isPostgres,
    dialect: isPostgres ? "postgres" : "mysql",
    pool,
    rows,
    begin,
    table: isPostgres ? "_democracy.democracy_fence" : "democracy_fence",
    /** Commits a fenced transaction that saves `next`, if any. Returns the progress that it found. */
    async commit(context, next?, level?) {
      await using tx = await begin(level);
      const { progress, save } = await fence(tx, context, optionsFor(context));
      if (next !== undefined) await save(next);
      await tx.query("COMMIT");
      return progress;
    },
    /** Commits what `work` does with the function that it gets for statements, or rolls it back if that throws. */
    async transaction(work) {
      await using tx = await begin();
      const result = await work((sql, values) => tx.query(sql, values));
      await tx.query("COMMIT");
      return result;
    },
    /** Resolves once that many statements wait for a lock. */
    async untilBlocked(count = 1) {
      const sql = isPostgres
        ? "SELECT pid FROM pg_locks WHERE NOT granted"
        : "SELECT id FROM information_schema.processlist WHERE info LIKE '%INSERT INTO democracy_fence%' AND id <> CONNECTION_ID()";
      while ((await rows(sql)).length < count) await new Promise((resolve) => setTimeout(resolve, 5));
    },
    [Symbol.asyncDispose]: () => pool.end(),
  };
}
