/**
 * The statements that read and write records. Each also checks that the table is still the right one.
 *
 * @module
 */

import { WITNESS_FIELD } from "../../base/store_calls.ts";
import { STATEMENT_TIME } from "../connection/link.ts";
import { type Layout, layoutSql } from "./layout.ts";
import { literal, nameOf, type Plan } from "./names.ts";

/** What a statement does. */
export type Action = "none" | "read" | "insert" | "update";

/** One record of a statement. No two writes may have the same key. */
export interface Wanted {
  readonly key: string;
  readonly next?: string;
  readonly expected?: string;
}

/** Limits the waits for a lock until the transaction ends. */
const LOCK_LIMIT = "set_config('lock_timeout', '500ms', true)";

/** Makes this one commit wait for the disk, even where the default is not to. */
const DURABLY = "CASE current_setting('synchronous_commit') " +
  "WHEN 'off' THEN set_config('synchronous_commit', 'on', true) ELSE 'on' END";

/**
 * Each returns named queries, which change nothing unless `isSafe` holds. `outcome` is a JSON object with a text for each
 * key that was found or changed.
 *
 * An update that waited for one row would keep the others locked, and could deadlock. So it leaves a row that another
 * session is changing, and gives `null` for its key. Inserts wait only for other inserts, and all in the same order.
 */
const ACTION_SQL: Readonly<Record<Action, (table: string, isSafe: string) => string>> = {
  none: () => "outcome AS (SELECT NULL::text)",
  read: (table) => `outcome AS (SELECT json_object_agg(key, value)::text FROM ${table} JOIN wanted USING (key))`,
  insert: (table, isSafe) =>
    `changed AS (INSERT INTO ${table} (key, value) SELECT key, next FROM wanted ` +
    `WHERE ${isSafe} AND NOT EXISTS (SELECT FROM ${table} AS stored WHERE stored.key = wanted.key) ` +
    `ORDER BY key ON CONFLICT (key) DO NOTHING RETURNING key, ${DURABLY} AS mark), ` +
    "outcome AS (SELECT json_object_agg(key, mark)::text FROM changed)",
  update(table, isSafe): string {
    const matching = `SELECT key, next FROM ${table} AS stored JOIN wanted USING (key) WHERE value = expected`;
    return `locked AS (${matching} AND ${isSafe} FOR NO KEY UPDATE OF stored SKIP LOCKED), ` +
      `changed AS (UPDATE ${table} AS stored SET value = next FROM locked WHERE stored.key = locked.key ` +
      `RETURNING stored.key, ${DURABLY} AS mark), ` +
      `outcome AS (SELECT json_object_agg(key, mark)::text FROM (${matching}) AS seen FULL JOIN changed USING (key))`;
  },
};

/**
 * Gives a statement time limits. The server waits for a table's lock while it parses, so they must be set before that.
 * Two statements in one message are one transaction, which leaves nothing in a pooler's session and never waits for the
 * client.
 */
export function limited(sql: string): string {
  return withSettings(`${LOCK_LIMIT}, set_config('statement_timeout', '${STATEMENT_TIME}', true)`, sql);
}

/** The condition spares a transaction that the application has begun on a shared connection. */
function withSettings(settings: string, sql: string): string {
  return `SELECT ${settings} WHERE transaction_timestamp() = statement_timestamp(); ${sql}`;
}

/**
 * Returns the statements for an action, with their parameters. The last has four columns: whether the server is a
 * replica, the layout's present code, the index of a neighbour that has a key too, and the action's text. The action
 * counts only with the same code and no neighbour.
 *
 * A {@linkcode limited} statement takes no parameters, and the server logs one that fails. The voters' record holds the
 * cluster's key, so it goes as a parameter, after the same statement without records has found the table unlocked.
 */
export function statementsFor(
  plan: Plan,
  { code, tables, neighbours }: Layout,
  action: Action,
  records: readonly Wanted[],
): [text: string, values: string[]][] {
  const rivals = neighbours.map((name, index) =>
    `(SELECT '${index}'::text FROM ${nameOf(name)} WHERE key IN (SELECT key FROM wanted) LIMIT 1)`
  );
  const isSafe = `(SELECT code = ${literal(code)} AND rival IS NULL FROM guard)`;
  // The LIMIT tells the planner that there are few records.
  const sql = (source: string): string =>
    `WITH wanted AS (SELECT * FROM json_to_recordset(${source}::json) AS given (key text, next text, expected text) ` +
    `LIMIT ${records.length}), ` +
    `guard AS (SELECT ${layoutSql(plan)} AS code, coalesce(${[...rivals, "NULL"].join(", ")}) AS rival), ` +
    `${ACTION_SQL[action](nameOf(tables[0] ?? plan.wanted), isSafe)} ` +
    "SELECT pg_is_in_recovery()::text, code, rival, (SELECT * FROM outcome) FROM guard";
  const json = JSON.stringify(records, ["key", "next", "expected"]);
  // Without a dollar sign, no text can end the quotation, whatever the session's settings are.
  if (!json.includes(WITNESS_FIELD)) return [[limited(sql(`$$${json.replaceAll("$", "\\u0024")}$$`)), []]];
  return [[limited(sql("'[]'")), []], [sql(`(SELECT $1::text FROM ${LOCK_LIMIT})`), [json]]];
}

/** Has a row if a statement with this tag has outlasted its time limit, and not for want of its client. */
export function hungSql(tag: string): string {
  // A role that the session has taken cannot see the statements of its login.
  return withSettings(
    "set_config('role', 'none', true)",
    `SELECT 'hung' FROM pg_catalog.pg_stat_activity WHERE query LIKE ${literal(`${tag}%`)} AND state = 'active' ` +
      `AND wait_event_type IS DISTINCT FROM 'Client' AND query_start < now() - interval '${STATEMENT_TIME} ms' LIMIT 1`,
  );
}
