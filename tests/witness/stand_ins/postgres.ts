/** A Postgres server, whose statements on records run in SQLite. */

import { sharedQueries } from "../../../src/witness/postgres/client.ts";
import { tableConnector } from "../../../src/witness/postgres/table.ts";
import { linkOf } from "./links.ts";
import { openSqlite } from "./sqlite.ts";

const TABLE = /_democracy\.democracy_witness/gu;

/** It has the default table, and `synchronous_commit` off. */
export class PostgresServer {
  isReplica = false;
  /** A digit for each of the two default tables, which says whether it exists. */
  layout = "10";
  /** The status that a client reports: "T" inside a transaction. */
  status = "I";
  settings = { synchronous_commit: "off", transaction_read_only: "off", default_transaction_read_only: "off" };
  /** How many statements have written without waiting for the disk. */
  unflushed = 0;
  /** Runs before each statement on records, and may throw. */
  before = (_sql) => {};
  /** The settings of the current transaction. */
  #local = {};
  readonly #sqlite = openSqlite({
    pg_is_in_recovery: () => String(this.isReplica),
    current_setting: (name) => this.#local[name] ?? this.settings[name],
    set_config: (name, value) => this.#local[name] = value ?? this.settings[name],
  });

  constructor() {
    this.#sqlite.exec("CREATE TABLE records (key PRIMARY KEY, value); CREATE TABLE locks (key)");
  }

  /** Connects through a single client of `pg`. */
  connect(options?) {
    const query = async ({ text, values }) => {
      if (text.includes("WITH wanted")) await this.before(text);
      return { rows: this.#run(text, values) };
    };
    const client = { query, connect() {}, escapeLiteral() {}, getTransactionStatus: () => this.status };
    return linkOf(tableConnector(sharedQueries(client), {}), options);
  }

  /** Locks a row, as another session would. */
  lock(key) {
    this.#sqlite.rows("INSERT INTO locks VALUES (?)", key);
  }

  /** SQLite cannot write inside WITH, so each part becomes a table. As in Postgres, all parts read one snapshot. */
  #run(text, values) {
    if (text.includes("pg_stat_activity")) return [];
    if (!text.includes("WITH wanted")) return [[this.layout]];
    const { exec, rows } = this.#sqlite;
    const [, parts, last] = /WITH (.*) (SELECT pg_is_in_recovery.*)/su.exec(text);
    const json = values[0] ?? /\$\$(.*)\$\$/su.exec(text)?.[1] ?? "[]";
    const names = ["snapshot", "wanted", "guard"];
    this.#local = {};
    try {
      exec("CREATE TABLE snapshot AS SELECT * FROM records");
      const columns = ["key", "next", "expected"].map((name) => `value ->> '${name}' AS ${name}`);
      rows(`CREATE TABLE wanted AS SELECT ${columns} FROM json_each(?)`, json);
      rows("CREATE TABLE guard AS SELECT ? AS code, NULL AS rival", this.layout);
      for (const [, name, body] of parts.matchAll(/(\w+) AS \((.*?)\)(?=, \w+ AS \(|$)/gsu)) {
        if (names.includes(name)) continue;
        names.push(name);
        if (body.startsWith("SELECT")) exec(`CREATE TABLE ${name} AS ${translated(body)}`);
        else this.#write(name, translated(body.replace(new RegExp(TABLE.source, "u"), "records")));
      }
      return rows(translated(last));
    } finally {
      for (const name of names) exec(`DROP TABLE IF EXISTS ${name}`);
    }
  }

  #write(name, sql) {
    const changed = this.#sqlite.rows(sql);
    this.#sqlite.exec(`CREATE TABLE ${name} (key, mark)`);
    for (const row of changed) this.#sqlite.rows(`INSERT INTO ${name} VALUES (?, ?)`, ...row);
    if (changed.length > 0 && (this.#local.synchronous_commit ?? this.settings.synchronous_commit) === "off") {
      this.unflushed++;
    }
  }

  [Symbol.dispose]() {
    this.#sqlite[Symbol.dispose]();
  }
}

function translated(sql) {
  return sql.replaceAll(TABLE, "snapshot").replaceAll("::text", "").replaceAll("E'", "'")
    .replace("json_object_agg", "json_group_object").replace("SELECT FROM", "SELECT 1 FROM")
    .replace("RETURNING stored.", "RETURNING ").replace(/FOR NO KEY UPDATE .* SKIP LOCKED/u, "AND key NOT IN locks");
}
