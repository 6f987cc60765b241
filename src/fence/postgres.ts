/**
 * The fence's table in Postgres. Any error aborts the application's transaction there, so this file checks conditions
 * such as a missing table beforehand, and never tries a statement to see whether it fails.
 *
 * The fence does not work through pgpool. If `write_function_list` is set, pgpool sends `PREPARE_SQL` to a standby,
 * where it fails. By its documentation, pgpool can also mistake a session that the fence terminates for a failed
 * server.
 *
 * @module
 */

import { StateError } from "../base/errors.ts";
import { createSchema, createTable, CREATION_LOCK } from "../witness/postgres/creation.ts";
import { Repertoire } from "../witness/postgres/encoding.ts";
import { SQLSTATE, toRun } from "../witness/postgres/errors.ts";
import { FENCE_COLUMNS, FENCE_NAME, FENCE_TABLE } from "../witness/postgres/fence_table.ts";
import { literal, OWN } from "../witness/postgres/names.ts";
import { warningsAbout } from "../witness/postgres/new_tables.ts";
import { FENCE, hasCode, noTransactionError } from "./errors.ts";
import {
  awaitLock,
  BIGINT,
  briefly,
  IN_TRANSACTION,
  lockValues,
  LONG_PAUSE,
  timeoutOf,
  TRY_LOCK,
} from "./postgres_locks.ts";
import { formatSaved } from "./progress.ts";
import { type FenceTable, type HeldRow, IDLE_TIMEOUT, type RowValues, type Transaction } from "./row.ts";
import type { Waiter } from "./waiter.ts";

const IDLE_SETTING = "idle_in_transaction_session_timeout";
const CREATION_REMEDY = `That is creating the table ${FENCE_TABLE}, and the wait ends with its transaction`;

const PREPARE_SQL = `SELECT json_build_array(
  txid_current()::text,
  ${TRY_LOCK},
  CASE WHEN has_schema_privilege(to_regnamespace('${OWN.schema}'), 'USAGE') THEN to_regclass('${FENCE_TABLE}') END,
  quote_ident(current_user),
  current_setting('server_encoding'),
  extract(epoch FROM set_config('${IDLE_SETTING}', least(${BIGINT}, ${timeoutOf(IDLE_SETTING)})::text, true)::interval)
)::text`;

type Prepared = [id: string, hasLock: boolean, table: string | null, role: string, encoding: string, idle: number];

const UPSERT_SQL = `INSERT INTO ${FENCE_TABLE} AS stored (cluster, election, token, member, claim, tx, progress)
  SELECT ?::text, ?::text, ${BIGINT}, ?::text, ${BIGINT}, txid_current(), '' WHERE ${IN_TRANSACTION}
  ON CONFLICT (cluster, election) DO UPDATE`;

const TAKE_SQL = `${UPSERT_SQL}
  SET token = excluded.token, member = excluded.member, claim = excluded.claim, tx = excluded.tx
  WHERE stored.token < excluded.token
    OR stored.token = excluded.token AND stored.member = excluded.member AND stored.claim <= excluded.claim
  RETURNING progress`;

// Saves the progress by an upsert. An UPDATE would read the table, and at SERIALIZABLE that makes the transactions of
// different jobs conflict. The statement also detects a rollback to a savepoint from before the fence: the row then has
// another `tx`, or is gone and is inserted again without progress. Either way the result is no text, which is
// why a row that is still held gets some text even if the comparison fails.
const SAVE_SQL = `${UPSERT_SQL} SET progress =
  CASE stored.progress WHEN ?::text THEN ?::text WHEN '' THEN ?::text ELSE stored.progress END
  WHERE (stored.token, stored.claim, stored.tx) = (excluded.token, excluded.claim, excluded.tx)
  RETURNING progress`;

const TOKEN_SQL = `SELECT token::text FROM ${FENCE_TABLE} WHERE cluster = ? AND election = ? AND ${IN_TRANSACTION}`;

/**
 * Creates the schema and the table under an advisory lock. After waiting for that lock, the transaction may still see
 * the old catalog, so only a "duplicate" error shows that another transaction was first. Catching it frees the lock.
 */
const CREATION_BLOCK = `
  BEGIN
    PERFORM pg_advisory_xact_lock(${CREATION_LOCK});
    BEGIN
      IF to_regnamespace('${OWN.schema}') IS NULL THEN ${createSchema(FENCE_NAME)} END IF;
    EXCEPTION WHEN duplicate_schema OR unique_violation THEN NULL;
    END;
    ${createTable(FENCE_NAME, FENCE_COLUMNS)}
  EXCEPTION WHEN duplicate_table OR unique_violation THEN NULL;
  END`;

const CREATION_SQL = `DO ${
  literal(briefly(LONG_PAUSE, `${CREATION_BLOCK}; PERFORM set_config('democracy.table', 'exists', true);`))
}`;
const CREATED_SQL = `SELECT current_setting('democracy.table', true) WHERE ${IN_TRANSACTION}`;

export const POSTGRES_FENCE: FenceTable = {
  name: FENCE_TABLE,
  conflicts: [SQLSTATE.serialization, SQLSTATE.deadlock, SQLSTATE.locked, SQLSTATE.cancelled],

  async take(tx, values, waiter, idleTimeout = IDLE_TIMEOUT) {
    const [prepared] = await tx.run(PREPARE_SQL, [...lockValues(tx, values), String(idleTimeout)]);
    const [id, hasLock, table, role, encoding, idleSeconds]: Prepared = JSON.parse(prepared!);
    // The row's advisory lock is taken before the table is created. A successor finds sessions by that lock, so it can
    // end one that freezes during the creation.
    if (!hasLock) await awaitLock(tx, values, id, waiter);
    try {
      if (table === null) await ensureTable(tx, id, waiter);
      const row = await takeRow(tx, await storable(tx, values, encoding), id);
      return typeof row === "number" ? row : { idleTimeout: Math.round(idleSeconds * 1000), ...row };
    } catch (error) {
      throw hasCode(error, [SQLSTATE.noPrivilege]) ? rightsError(role, error) : error;
    }
  },

  async fail(tx) {
    await tx.run("DO 'BEGIN RAISE ''The fence has refused this transaction''; END'").catch(() => {});
  },
};

/**
 * Creates the table, or waits for the transaction that is creating it. The wait ignores the session's timeouts, because
 * a long first transaction of another job must not use up this job's attempts.
 */
async function ensureTable(tx: Transaction, id: string, waiter: Waiter): Promise<void> {
  for (;;) {
    await tx.run(CREATION_SQL);
    const [state] = await tx.run(CREATED_SQL, [id]);
    if (state === undefined) throw noTransactionError();
    waiter.awaitsTable = state !== "exists";
    if (!waiter.awaitsTable) return warnOfTable(tx, waiter);
    waiter.onRival({ remedy: CREATION_REMEDY });
    waiter.signal.throwIfAborted();
  }
}

async function warnOfTable(tx: Transaction, waiter: Waiter): Promise<void> {
  const { always } = await warningsAbout([{ ...FENCE_NAME, columns: FENCE_COLUMNS }], (sql) => lastValue(tx, [sql]));
  for (const text of always) waiter.warnOnce(text);
}

/** Escapes the characters of the key that the database's encoding lacks. */
async function storable(tx: Transaction, { key, holder }: RowValues, encoding: string): Promise<RowValues> {
  const repertoire = new Repertoire(encoding);
  await repertoire.learn(key, (statements) => lastValue(tx, statements));
  return { key: [repertoire.encode(key[0]), repertoire.encode(key[1])], holder };
}

async function lastValue(tx: Transaction, statements: readonly string[]): Promise<string | undefined> {
  let value: string | undefined;
  for (const sql of statements) [value] = await tx.run(sql);
  return value;
}

/**
 * Takes the row over, or returns the token of the later leader or run that has it. Both statements match only in the
 * transaction `id`. If neither returns a row, `tx` is not a transaction, and each statement had an id of its own.
 */
async function takeRow(tx: Transaction, { key, holder }: RowValues, id: string): Promise<HeldRow | number> {
  const [progress] = await tx.run(TAKE_SQL, [...key, ...holder, id]);
  if (progress !== undefined) {
    const swap: HeldRow["swap"] = async (expected, next) => {
      const [found] = await tx.run(SAVE_SQL, [...key, ...holder, id, expected, next, formatSaved({})]);
      return found || undefined;
    };
    return { progress, swap };
  }
  const [token] = await tx.run(TOKEN_SQL, [...key, id]);
  if (token === undefined) throw noTransactionError();
  return Number(token);
}

function rightsError(role: string, cause: unknown): StateError {
  const remedy = toRun([
    `CREATE SCHEMA IF NOT EXISTS ${OWN.schema}`,
    `CREATE TABLE IF NOT EXISTS ${FENCE_TABLE} ${FENCE_COLUMNS}`,
    `GRANT USAGE ON SCHEMA ${OWN.schema} TO ${role}`,
    `GRANT SELECT, INSERT, UPDATE ON ${FENCE_TABLE} TO ${role}`,
  ]);
  const problem = `the Postgres role ${role} may not create or use the table ${FENCE_TABLE}. ${remedy}`;
  return new StateError(FENCE.message(problem), { cause });
}
