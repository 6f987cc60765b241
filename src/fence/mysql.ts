/**
 * The fence's table in MySQL and MariaDB. Every read of it locks, so that the transaction takes its snapshot only after the
 * previous holder has committed.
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
  "MariaDB, or wait_timeout in MySQL";
const BLOCKED_REMEDY = `${IDLE_ADVICE}. To free the row now, have an administrator KILL the session that this ` +
  "shows for democracy_fence: SELECT locked_table, blocking_pid FROM sys.innodb_lock_waits";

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
      // Only a transaction keeps a savepoint. The second one stays for `makeReadOnly`.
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

  async fail(tx) {
    await makeReadOnly(tx).catch(() => {});
  },
};

async function makeReadOnly(tx: Transaction): Promise<void> {
  // This fails if the transaction has ended, and the connection may have its next user.
  if (!tx.isOpen) await tx.run("RELEASE SAVEPOINT democracy_fence");
  // Without the chain, a driver that cannot send the start would commit each later statement by itself.
  const [rollback, start] = [REFUSAL_SQL, "START TRANSACTION READ ONLY"];
  await tx.run(rollback);
  // The start commits what another branch has written since the rollback, so the two go out together.
  let last: string | undefined;
  await Promise.all([rollback, start].map((sql) => tx.run(sql).then(() => last = sql)));
  // A library with asynchronous hooks may swap them.
  if (last !== start) await tx.run(start);
}

/** Waits for a second at a time, until the session's own timeout. */
async function lockRow(tx: Transaction, key: readonly string[], waiter: Waiter): Promise<unknown> {
  const [settings] = await tx.run(SETTINGS_SQL);
  const [seconds, rollsBack] = settings!.split(" ").map(Number) as [number, number];
  // After a timeout that rolls back, another try would be outside the transaction.
  const canRetry = rollsBack === 0 && seconds > 1;
  const lock = async (): Promise<unknown> => {
    if (canRetry && settings!.includes("MariaDB")) {
      return await tx.run(`SET STATEMENT innodb_lock_wait_timeout = 1 FOR ${LOCK_SQL}`, key);
    }
    // Prisma ends a transaction at a timeout of its own, which would leave our setting in its pool.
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
  const [key, [token, member, claim]] = [values.key.map(hexOf), values.holder];
  const count = await transactionCount(tx);
  await tx.run(
    `UPDATE democracy_fence SET token = ?, \`member\` = ?, claim = ?, tx = ${TRANSACTION_ID} ` +
      `WHERE ${OF_KEY} AND (token < ? OR token = ? AND \`member\` = ? AND claim <= ?)`,
    [token, member, claim, count, ...key, token, token, member, claim],
  );
  // A deadlock rolls the transaction back without a statement, which only the column `tx` shows.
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
    progress: Buffer.from(progress, "hex").toString(),
    async write(next): Promise<boolean> {
      // The count comes last, so that it sees the COMMIT of a caller that does not await this.
      if ((await read()).length === 0 || await transactionCount(tx) !== count) return false;
      await tx.run(`UPDATE democracy_fence SET progress = UNHEX(?) WHERE ${isOurs}`, [hexOf(next), ...ours]);
      return true;
    },
  };
}

/** Tells the transactions of one connection apart. Their real ids need the privilege PROCESS. */
async function transactionCount(tx: Transaction): Promise<string> {
  const counts = await tx.run("SHOW SESSION STATUS WHERE Variable_name IN ('Com_begin', 'Com_commit', 'Com_rollback')");
  return hexOf(`:${counts.join()}`);
}

/** Most libraries paste values into the statement. Hex digits mean the same in every character set and `sql_mode`. */
function hexOf(text: string): string {
  return Buffer.from(text).toString("hex");
}
