/**
 * The fence's table in Postgres. Any error would fail the application's transaction, so no statement is just tried.
 *
 * @module
 */

import { StateError } from "../base/errors.ts";
import { createSchema, createTable, CREATION_LOCK } from "../witness/postgres/creation.ts";
import { SQLSTATE, toRun } from "../witness/postgres/errors.ts";
import { FENCE_COLUMNS, FENCE_NAME, FENCE_TABLE } from "../witness/postgres/fence_table.ts";
import { literal, OWN } from "../witness/postgres/names.ts";
import { FENCE, hasCode, noTransactionError } from "./errors.ts";
import type { FenceTable, HeldRow, RowValues, Transaction } from "./row.ts";

const IDLE_TIMEOUT = 10_000;
const IDLE_SETTING = "'idle_in_transaction_session_timeout'";

// All values are sent as text, because libraries disagree about any other type.
const BIGINT = "?::text::bigint";
const IN_TRANSACTION = `txid_current() = ${BIGINT}`;

const PREPARE_SQL = `SELECT json_build_array(
  txid_current()::text,
  CASE WHEN has_schema_privilege(to_regnamespace('${OWN.schema}'), 'USAGE') THEN to_regclass('${FENCE_TABLE}') END,
  quote_ident(current_user),
  set_config(${IDLE_SETTING}, least(
    ${BIGINT}, nullif(extract(epoch FROM current_setting(${IDLE_SETTING})::interval) * 1000, 0)::bigint
  )::text, true)
)::text`;

const UPSERT_SQL = `INSERT INTO ${FENCE_TABLE} AS stored (cluster, election, token, member, claim, tx, progress)
  SELECT ?::text, ?::text, ${BIGINT}, ?::text, ${BIGINT}, txid_current(), '' WHERE ${IN_TRANSACTION}
  ON CONFLICT (cluster, election) DO UPDATE`;

const TAKE_SQL = `${UPSERT_SQL}
  SET token = excluded.token, member = excluded.member, claim = excluded.claim, tx = excluded.tx
  WHERE stored.token < excluded.token
    OR stored.token = excluded.token AND stored.member = excluded.member AND stored.claim <= excluded.claim
  RETURNING progress`;

// An UPDATE would read the table, and at SERIALIZABLE that makes the transactions of different jobs conflict.
// After a rollback to a savepoint, the row has another `tx`, or is gone and comes back without progress.
const SAVE_SQL = `${UPSERT_SQL} SET progress = ?::text
  WHERE (stored.token, stored.claim, stored.tx) = (excluded.token, excluded.claim, excluded.tx)
  RETURNING (progress <> '')::text`;

const TOKEN_SQL = `SELECT token::text FROM ${FENCE_TABLE} WHERE cluster = ? AND election = ? AND ${IN_TRANSACTION}`;

/** The catalog may look as it did before the wait, so only an error shows who was first. It also frees the lock. */
const CREATION_BLOCK = `
  DECLARE other text;
  BEGIN
    PERFORM pg_advisory_xact_lock(${CREATION_LOCK});
    BEGIN
      IF to_regnamespace('${OWN.schema}') IS NULL THEN ${createSchema(FENCE_NAME)} END IF;
    EXCEPTION WHEN duplicate_schema OR unique_violation THEN NULL;
    END;
    ${createTable(FENCE_NAME, FENCE_COLUMNS)}
  EXCEPTION WHEN duplicate_table OR unique_violation THEN NULL;
  END`;

export const POSTGRES_FENCE: FenceTable = {
  name: FENCE_TABLE,
  conflicts: [SQLSTATE.serialization, SQLSTATE.deadlock, SQLSTATE.locked, SQLSTATE.cancelled],

  async take(tx, values, idleTimeout = IDLE_TIMEOUT) {
    const [prepared] = await tx.run(PREPARE_SQL, [String(idleTimeout)]);
    const [id, table, role]: [string, string | null, string] = JSON.parse(prepared!);
    try {
      if (table === null) await tx.run(`DO ${literal(CREATION_BLOCK)}`);
      return await takeRow(tx, values, id);
    } catch (error) {
      throw hasCode(error, [SQLSTATE.noPrivilege]) ? rightsError(role, error) : error;
    }
  },

  async fail(tx) {
    await tx.run("DO 'BEGIN RAISE ''The fence has refused this transaction''; END'").catch(() => {});
  },
};

/** Outside a transaction, each statement has an `id` of its own. */
async function takeRow(tx: Transaction, { key, holder }: RowValues, id: string): Promise<HeldRow | number> {
  const [progress] = await tx.run(TAKE_SQL, [...key, ...holder, id]);
  if (progress !== undefined) {
    return { progress, write: async (next) => (await tx.run(SAVE_SQL, [...key, ...holder, id, next]))[0] === "true" };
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
