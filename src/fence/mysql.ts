/**
 * The fence's table in MySQL and MariaDB. Every read of the table is a locking read. A plain read would fix the
 * transaction's snapshot, possibly before the previous leader or run has committed its writes.
 *
 * @module
 */

import { Buffer } from "node:buffer";
import { StateError } from "../base/errors.ts";
import { FENCE, hasCode, noTransactionError } from "./errors.ts";
import { REFUSAL_SQL } from "./gate.ts";
import type { FenceTable, HeldRow, RowValues, Transaction } from "./row.ts";
import type { Waiter } from "./waiter.ts";

const MYSQL_FENCE_CREATION = "CREATE TABLE democracy_fence (cluster VARBINARY(255) NOT NULL, " +
  "election VARBINARY(255) NOT NULL, token BIGINT NOT NULL, `member` VARBINARY(64) NOT NULL, claim BIGINT NOT NULL, " +
  "tx VARBINARY(255) NOT NULL, progress MEDIUMBLOB NOT NULL, PRIMARY KEY (cluster, election)) ENGINE=InnoDB;";
const IDLE_ADVICE = "So that a frozen process cannot block its successor, set idle_write_transaction_timeout in " +
  "MariaDB, or wait_timeout in MySQL, for the sessions that you fence and not for the whole server";
// The view also lists the sessions that only wait further ahead in the queue. Those are healthy, and younger.
const BLOCKED_REMEDY = `${IDLE_ADVICE}. To free the row now, have an administrator KILL the oldest session that ` +
  "this shows for democracy_fence, which rolls back its transaction: " +
  "SELECT locked_table, blocking_pid, blocking_trx_age FROM sys.innodb_lock_waits";

const LOCK_SQL = "INSERT INTO democracy_fence (cluster, election, token, `member`, claim, tx, progress) " +
  "VALUES (UNHEX(?), UNHEX(?), -1, '', 0, '', '') ON DUPLICATE KEY UPDATE token = token";
const SETTINGS_SQL = "SELECT CONCAT_WS(' ', @@innodb_lock_wait_timeout, @@innodb_rollback_on_timeout + 0, @@version)";
const LOCK_TIMEOUT = "1205";

const OF_KEY = "cluster = UNHEX(?) AND election = UNHEX(?)";
const TRANSACTION_ID = "CONCAT(CONNECTION_ID(), UNHEX(?))";

export const MYSQL_FENCE: FenceTable = {
  name: "democracy_fence",
  // A row that has changed since the snapshot, a wait for a lock that has timed out, and a deadlock.
  conflicts: ["1020", LOCK_TIMEOUT, "1213"],

  async take(tx, values, waiter, idleTimeout) {
    if (idleTimeout !== undefined) {
      throw new TypeError(FENCE.message(`only Postgres has "idleTimeout". ${IDLE_ADVICE}`));
    }
    try {
      // Releasing a savepoint fails outside a transaction, which detects a pool. The savepoint is then set again, so
      // that `makeReadOnly` can tell whether this transaction is still open.
      if (!tx.isOpen) {
        for (const verb of ["SAVEPOINT", "RELEASE SAVEPOINT", "SAVEPOINT"]) await tx.run(`${verb} democracy_fence`);
      }
      await lockRow(tx, values.key.map(hexOf), waiter);
      return await takeRow(tx, values);
    } catch (cause) {
      if (hasCode(cause, ["1305"])) throw noTransactionError();
      if (!hasCode(cause, ["1142", "1146"])) throw cause;
      const problem = "the table democracy_fence is missing, or this login lacks SELECT, INSERT or UPDATE on it. " +
        `${IDLE_ADVICE}. Add this to your migrations: ${MYSQL_FENCE_CREATION}`;
      throw new StateError(FENCE.message(problem), { cause });
    }
  },

  async fail(tx, options) {
    // `makeReadOnly` needs the savepoint that `take` sets. Outside a transaction, this statement has no effect.
    if (options?.isBeforeTake && !tx.isOpen) await tx.run("SAVEPOINT democracy_fence").catch(() => {});
    await makeReadOnly(tx).catch(() => {});
  },
};

/** Rolls a refused transaction back and begins a read-only one, so that work that catches the error cannot write. */
async function makeReadOnly(tx: Transaction): Promise<void> {
  // If the transaction has ended, this throws and nothing more is sent, since the connection may have a new user.
  if (!tx.isOpen) await tx.run("RELEASE SAVEPOINT democracy_fence");
  // The rollback has AND CHAIN, which opens a new transaction. Without that, each later statement would commit by
  // itself if the driver refuses to send START TRANSACTION.
  const rollback = REFUSAL_SQL;
  const start = "START TRANSACTION READ ONLY";
  await tx.run(rollback);
  // START TRANSACTION commits whatever a concurrent branch of the work has written since the rollback. So a second
  // rollback is sent together with it, which leaves no room for a write in between.
  let last: string | undefined;
  await Promise.all([rollback, start].map((sql) => tx.run(sql).then(() => last = sql)));
  // A library with asynchronous hooks may send the two in the wrong order, so the start is repeated if it was not last.
  if (last !== start) await tx.run(start);
}

/** Locks the row. It waits a second at a time so that it can check the signal, up to the session's own lock timeout. */
async function lockRow(tx: Transaction, key: readonly string[], waiter: Waiter): Promise<unknown> {
  const [settings] = await tx.run(SETTINGS_SQL);
  const [seconds, rollsBack] = settings!.split(" ").map(Number) as [number, number];
  // With `innodb_rollback_on_timeout`, a timeout ends the transaction, so a second try would run outside it.
  const canRetry = rollsBack === 0 && seconds > 1;
  const lock = async (): Promise<unknown> => {
    if (canRetry && settings!.includes("MariaDB")) {
      return await tx.run(`SET STATEMENT innodb_lock_wait_timeout = 1 FOR ${LOCK_SQL}`, key);
    }
    // Under Prisma (`isOpen`) the session's timeout is left alone. Prisma can end the transaction at any moment, and
    // the connection would then return to its pool with the changed setting.
    if (!canRetry || tx.isOpen) return await tx.run(LOCK_SQL, key);
    await tx.run("SET innodb_lock_wait_timeout = 1");
    return await tx.run(LOCK_SQL, key).finally(() =>
      tx.run(`SET innodb_lock_wait_timeout = ${seconds}`).catch(() => {})
    );
  };
  for (;;) {
    try {
      return await lock();
    } catch (error) {
      if (!hasCode(error, [LOCK_TIMEOUT])) throw error;
      waiter.onRival({ remedy: BLOCKED_REMEDY });
      if (!canRetry || waiter.waited() >= seconds * 1000) throw error;
      waiter.signal.throwIfAborted();
    }
  }
}

async function takeRow(tx: Transaction, values: RowValues): Promise<HeldRow | number> {
  const key = values.key.map(hexOf);
  const [token, member, claim] = values.holder;
  const count = await transactionCount(tx);
  await tx.run(
    `UPDATE democracy_fence SET token = ?, \`member\` = ?, claim = ?, tx = ${TRANSACTION_ID} ` +
      `WHERE ${OF_KEY} AND (token < ? OR token = ? AND \`member\` = ? AND claim <= ?)`,
    [token, member, claim, count, ...key, token, token, member, claim],
  );
  // Later statements must check that they still run in the transaction that took the row. `transactionCount` misses a
  // rollback after a deadlock, but that rollback undoes the write to the column `tx`, so compare that column too.
  const isOurs = `${OF_KEY} AND token = ? AND \`member\` = ? AND claim = ? AND tx = ${TRANSACTION_ID}`;
  const ours = [...key, token, member, claim, count];
  const read = (): Promise<string[]> =>
    tx.run(`SELECT HEX(progress) FROM democracy_fence WHERE ${isOurs} FOR UPDATE`, ours);
  const [progress] = await read();
  if (progress === undefined) {
    const [stored] = await tx.run(`SELECT token FROM democracy_fence WHERE ${OF_KEY} FOR UPDATE`, key);
    return Number(stored);
  }
  return {
    progress: textOf(progress),
    async swap(expected, next): Promise<string | undefined> {
      // The count is checked after the read, so that it sees the COMMIT of a caller that has not awaited `save`.
      if ((await read()).length === 0 || await transactionCount(tx) !== count) return undefined;
      await tx.run(
        `UPDATE democracy_fence SET progress = UNHEX(?) WHERE ${isOurs} AND progress = UNHEX(?)`,
        [hexOf(next), ...ours, hexOf(expected)],
      );
      const [found] = await read();
      return found && textOf(found);
    },
  };
}

/**
 * Returns a value that differs for each transaction of a connection. Real transaction ids need the privilege PROCESS.
 *
 * mysql2's `resetOnRelease` hides a rollback from this check. If another statement deadlocks during `save`, the
 * progress can then commit without the application's writes.
 */
async function transactionCount(tx: Transaction): Promise<string> {
  const counts = await tx.run("SHOW SESSION STATUS WHERE Variable_name IN ('Com_begin', 'Com_commit', 'Com_rollback')");
  return hexOf(`:${counts.join()}`);
}

/**
 * Encodes a value as hex. Most libraries paste values into the statement's text, and hex digits mean the same in every
 * character set and `sql_mode`.
 */
function hexOf(text: string): string {
  return Buffer.from(text).toString("hex");
}

function textOf(hex: string): string {
  return Buffer.from(hex, "hex").toString();
}
