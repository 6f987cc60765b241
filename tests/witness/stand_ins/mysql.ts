/** A MySQL server behind a proxy, whose statements on records run in SQLite. */

import { Buffer } from "node:buffer";
import { mysqlConnector } from "../../../src/witness/mysql/table.ts";
import { failure, linkOf } from "./links.ts";
import { openSqlite } from "./sqlite.ts";

/**
 * The login may write despite `read_only`, and sessions begin with `autocommit` off. A read finds no record if it takes
 * no lock, as on a replica that lags, or if it does not wait for the other nodes of a cluster.
 */
export class MysqlServer {
  variables = { read_only: "0", innodb_read_only: 0, innodb_flush_log_at_trx_commit: "1" };
  /** What SHOW CREATE TABLE gives. */
  definition = "(\n  `key` varbinary(767),\n  `value` blob,\n  PRIMARY KEY (`key`)\n) ENGINE=InnoDB";
  /** Runs before each statement, and may throw. */
  before = (_sql) => {};
  readonly #sqlite = openSqlite({
    variable: (name) => this.variables[name],
    hex: (bytes) => bytes === null ? null : Buffer.from(bytes).toString("hex"),
  });

  constructor() {
    for (const name of ["records", "stale"]) this.#sqlite.exec(`CREATE TABLE ${name} (key PRIMARY KEY, value)`);
  }

  connect() {
    const open = () => {
      const session = {};
      return Promise.resolve({ query: async (sql) => (await this.before(sql), this.#run(sql, session)) });
    };
    return linkOf(mysqlConnector(open, "app", {}));
  }

  #run(sql, session) {
    if (sql.startsWith("SET ")) {
      for (const [, name, value] of sql.matchAll(/(\w+) = '?([^,']*)/gu)) session[name] = value;
      return {};
    }
    if (sql.startsWith("SHOW VARIABLES")) {
      return Object.entries(this.variables).filter(([name]) => sql.includes(`'${name}'`));
    }
    if (sql.startsWith("SHOW CREATE")) return [["democracy_witness", this.definition]];
    if (sql.startsWith("SHOW PROCESSLIST")) return [];
    const on = (table) =>
      sql.replace("`app`.`democracy_witness`", table).replace(/ FROM DUAL| FOR UPDATE/u, "")
        .replaceAll(/@@global\.(\w+)/gu, "variable('$1')");
    if (sql.startsWith("SELECT")) {
      return this.#sqlite.rows(on(sql.endsWith("FOR UPDATE") && this.#isCurrent(session) ? "records" : "stale"));
    }
    this.#sqlite.exec("BEGIN");
    try {
      return { affectedRows: this.#sqlite.rows(`${on("records")} RETURNING 1`).length };
    } catch (error) {
      throw /UNIQUE/u.test(error.message) ? failure({ errno: 1062 }) : error;
    } finally {
      this.#sqlite.exec(session.autocommit === "1" ? "COMMIT" : "ROLLBACK");
    }
  }

  #isCurrent(session) {
    if (this.variables.wsrep_on === "ON") return (session.wsrep_sync_wait & 1) === 1;
    return !this.variables.group_replication_group_name || session.group_replication_consistency === "BEFORE";
  }

  [Symbol.dispose]() {
    this.#sqlite[Symbol.dispose]();
  }
}
