/** One session of Postgres or MySQL, in which SQLite runs the fence's statements. No other session holds a lock. */

import { fence } from "../../src/fence/mod.ts";
import { failure } from "../witness/stand_ins/links.ts";
import { openSqlite } from "../witness/stand_ins/sqlite.ts";
import { optionsFor } from "./holders.ts";

/** Besides the fence's table, it has `writes`, for the work. */
export class Session {
  /** Runs before each statement, and may throw. */
  before = (_sql) => {};
  /** Counts the transactions. Outside one, each statement has its own. */
  #id = 0;
  #isAborted = false;
  readonly #sqlite = openSqlite({ txid_current: () => this.#id, connection_id: () => "7" });

  constructor(readonly dialect) {
    this.#sqlite.exec(`CREATE TABLE writes (text); CREATE TABLE democracy_fence (cluster, election, token INTEGER,
      member, claim INTEGER, tx, progress, PRIMARY KEY (cluster, election))`);
  }

  query = async (sql, values = []) => {
    await this.before(sql);
    return this.dialect === "postgres" ? this.#postgres(sql, values) : this.#mysql(sql, values);
  };

  fence = (context) => fence(this.query, context, { ...optionsFor(context), dialect: this.dialect });
  write = (text) => this.query(`INSERT INTO writes VALUES ('${text}')`);
  writes = () => this.#sqlite.rows("SELECT text FROM writes").flat();

  /** Commits what `work` does, or rolls it back if that throws. */
  async transaction(work) {
    await this.query("BEGIN");
    try {
      const result = await work();
      await this.query("COMMIT");
      return result;
    } catch (error) {
      await this.query("ROLLBACK");
      throw error;
    }
  }

  /** Commits a fenced transaction that saves `next`, if any. Returns the progress that it found. */
  commit(context, next?) {
    return this.transaction(async () => {
      const { progress, save } = await this.fence(context);
      if (next !== undefined) await save(next);
      return progress;
    });
  }

  #postgres(sql, values) {
    if (!this.#sqlite.isInTransaction()) [this.#id, this.#isAborted] = [this.#id + 1, false];
    if (sql === "COMMIT" || sql === "ROLLBACK") return this.#sqlite.rows(this.#isAborted ? "ROLLBACK" : sql);
    this.#isAborted ||= sql.startsWith("DO 'BEGIN RAISE");
    if (this.#isAborted) throw failure({ code: "25P02" }, "the transaction is aborted");
    if (sql.includes("json_build_array")) return [[JSON.stringify([`${this.#id}`, true, "table", "app", "UTF8", 300])]];
    const text = sql.replace("_democracy.", "").replaceAll(/\$(\d+)::text::bigint/gu, "CAST(?$1 AS INTEGER)")
      .replaceAll(/\$(?=\d)/gu, "?").replace(/(\([^()]*\))::text/u, "iif($1, 'true', 'false')").replaceAll(
        "::text",
        "",
      );
    return this.#sqlite.rows(text, ...values);
  }

  #mysql(sql, values) {
    const { exec, rows, isInTransaction } = this.#sqlite;
    if (sql.includes("SAVEPOINT") && !isInTransaction()) {
      if (sql.startsWith("RELEASE")) throw failure({ errno: 1305 });
      return [];
    }
    if (/^(?:BEGIN|START|COMMIT|ROLLBACK(?! TO))/u.test(sql)) {
      this.#id++;
      if (isInTransaction()) exec(sql.startsWith("ROLLBACK") ? "ROLLBACK" : "COMMIT");
      exec(`PRAGMA query_only = ${sql.endsWith("READ ONLY")}`);
      return /^BEGIN|^START|AND CHAIN/u.test(sql) ? rows("BEGIN") : [];
    }
    if (sql.startsWith("SET ")) return [];
    if (sql.includes("@@version")) return [["50 0 8.4.0"]];
    if (sql.startsWith("SHOW SESSION STATUS")) return [["Com_begin", this.#id]];
    // SQLite, unlike MySQL, tells an empty text from empty bytes.
    return rows(
      sql.replace("'', '')", "'', X'')").replace("ON DUPLICATE KEY UPDATE", "ON CONFLICT DO UPDATE SET").replace(
        " FOR UPDATE",
        "",
      ),
      ...values,
    );
  }

  [Symbol.dispose]() {
    this.#sqlite[Symbol.dispose]();
  }
}
