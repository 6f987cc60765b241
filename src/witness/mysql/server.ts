/**
 * Prepares a new connection, and judges the server's settings.
 *
 * @module
 */

import { replyText } from "../clients.ts";
import { hungWriteCheck } from "../connection/hung_writes.ts";
import { STATEMENT_TIME } from "../connection/link.ts";
import type { MysqlSession } from "./driver.ts";

const MYSQL_VARIABLES = [
  "binlog_format",
  "group_replication_group_name",
  "innodb_flush_log_at_trx_commit",
  "log_bin",
  "max_execution_time",
  "max_statement_time",
  "sync_binlog",
  "wsrep_on",
];

/**
 * The settings of each session. Strict mode refuses a value that is too long instead of truncating it. The lock
 * timeouts, in seconds, end the statements of calls whose callers have given up.
 */
const MYSQL_SESSION = "NAMES utf8mb4, autocommit = 1, sql_mode = 'STRICT_ALL_TABLES,NO_ENGINE_SUBSTITUTION', " +
  "sql_select_limit = 100, innodb_lock_wait_timeout = 1, lock_wait_timeout = 2";

/** Sets up the session. Resolves with a warning for each setting that puts the records at risk. */
export async function prepareSession(session: MysqlSession): Promise<string[]> {
  await session.query(`SET ${MYSQL_SESSION}`);
  const rows = await session.query(
    `SHOW VARIABLES WHERE Variable_name IN ('${MYSQL_VARIABLES.join("', '")}')`,
  ) as unknown[][];
  const settings = Object.fromEntries(rows.map(([name, value]) => [replyText(name), replyText(value ?? "")]));
  const hasLog = settings.log_bin === "ON";
  // The writes have a condition on read_only. With statement-based replication, a replica would evaluate it again, find
  // itself read-only, and skip the write.
  if (hasLog && settings.binlog_format === "STATEMENT") {
    throw new Error(
      "binlog_format is STATEMENT, so replicas would miss the witness's writes; set it to ROW or MIXED, on the " +
        "replicas first, or they can stop replicating",
    );
  }
  // MySQL has max_execution_time. MariaDB has max_statement_time, and also allows not waiting for a row's lock at all.
  if ("max_execution_time" in settings) await session.query(`SET max_execution_time = ${STATEMENT_TIME}`);
  else if ("max_statement_time" in settings) {
    await session.query(`SET max_statement_time = ${STATEMENT_TIME / 1000}, innodb_lock_wait_timeout = 0`);
  }
  // On Galera and Group Replication, make a node apply all of its cluster's commits before each statement, and fail if
  // it is cut off. Otherwise a read could be stale.
  if (settings.wsrep_on === "ON") await session.query("SET wsrep_sync_wait = 7, wsrep_dirty_reads = 0");
  if (settings.group_replication_group_name) await session.query("SET group_replication_consistency = 'BEFORE'");
  return ["innodb_flush_log_at_trx_commit", ...hasLog ? ["sync_binlog"] : []]
    // MariaDB's innodb_flush_log_at_trx_commit = 3 is safe too, because it flushes more often than 1.
    .filter((name) => !(name === "sync_binlog" ? ["1"] : ["1", "3"]).includes(settings[name] ?? "1"))
    .map((name) =>
      `The MySQL server confirms writes before they are on disk, because ${name} is ${
        settings[name]
      }, so a crash can ` +
      "bring back an older record of the witness, which can give two leaders. Set it to 1, which slows every commit on the server."
    );
}

/**
 * Returns a session that puts the SQL comment `tag` into its writes. It refuses to write while an earlier write with
 * that tag still hangs on the server (see `hung_writes.ts`).
 */
export function guardWrites(session: MysqlSession, tag: string): MysqlSession {
  const check = hungWriteCheck(async () => {
    const sessions = await session.query("SHOW PROCESSLIST") as unknown[][];
    return sessions.some(({ 5: seconds, 7: text }) =>
      Number(seconds) * 1000 > STATEMENT_TIME && `${text}`.includes(tag)
    );
  });
  return {
    async query(sql) {
      const tagged = sql.replace(/^(?:INSERT|UPDATE)/u, `$& ${tag}`);
      if (tagged !== sql) await check();
      return await session.query(tagged);
    },
  };
}
