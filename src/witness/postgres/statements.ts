/**
 * The statements that read and write records. Each also checks that the table is still the right one.
 *
 * @module
 */

import { type Layout, layoutSql } from "./layout.ts";
import { literal, nameOf, type Plan } from "./names.ts";

/** What a statement does. */
export type Action = "none" | "read" | "insert" | "update";

/** The statements for one record, or those for many. */
export interface Form {
  /** Holds for the rows that the parameters name. */
  readonly isWanted: string;
  /** Each returns named queries, of which `outcome` has at most one text. Unless `isSafe` holds, they change nothing. */
  readonly actions: Readonly<Record<Action, (table: string, isSafe: string) => string>>;
}

/** Makes this one commit wait for the disk, even where the default is not to. */
const DURABLY = "CASE current_setting('synchronous_commit') " +
  "WHEN 'off' THEN set_config('synchronous_commit', 'on', true) ELSE 'on' END";

/** `$1` is the key, `$2` the next value, and `$3` the expected one. The writes have a text if they have changed the row. */
export const SINGLE: Form = {
  isWanted: "key = $1",
  actions: {
    none: () => "outcome AS (SELECT $1::text)",
    read: (table) => `outcome AS (SELECT value FROM ${table} WHERE key = $1)`,
    insert: (table, isSafe) =>
      `outcome AS (INSERT INTO ${table} (key, value) SELECT $1::text, $2::text WHERE ${isSafe} ` +
      `ON CONFLICT (key) DO NOTHING RETURNING ${DURABLY})`,
    update: (table, isSafe) =>
      `outcome AS (UPDATE ${table} SET value = $2 WHERE key = $1 AND value = $3 AND ${isSafe} RETURNING ${DURABLY})`,
  },
};

/** The cast to text keeps postgres.js from encoding the parameter again. */
const WANTED = "json_to_recordset($1::text::json) AS wanted (key text, next text, expected text)";

/**
 * `$1` is a JSON array of objects with `key`, `next` and `expected`, and the text is a JSON object with the text of
 * {@linkcode SINGLE} for each key that has one. No two writes may have the same key.
 *
 * An update that waited for one row would keep the others locked, and could deadlock. So it leaves a row that another
 * session is changing, and gives `null` for its key. Inserts wait only for other inserts, and all in the same order.
 */
export const BATCH: Form = {
  isWanted: `key IN (SELECT key FROM ${WANTED}) LIMIT 1`,
  actions: {
    none: () => "outcome AS (SELECT $1::text)",
    read: (table) => `outcome AS (SELECT json_object_agg(key, value)::text FROM ${table} JOIN ${WANTED} USING (key))`,
    insert: (table, isSafe) =>
      `changed AS (INSERT INTO ${table} (key, value) SELECT key, next FROM ${WANTED} ` +
      `WHERE ${isSafe} AND NOT EXISTS (SELECT FROM ${table} AS stored WHERE stored.key = wanted.key) ` +
      `ORDER BY key ON CONFLICT (key) DO NOTHING RETURNING key, ${DURABLY} AS mark), ` +
      "outcome AS (SELECT json_object_agg(key, mark)::text FROM changed)",
    update(table, isSafe): string {
      const matching = `SELECT key, next FROM ${table} AS stored JOIN ${WANTED} USING (key) WHERE value = expected`;
      return `locked AS (${matching} AND ${isSafe} FOR NO KEY UPDATE OF stored SKIP LOCKED), ` +
        `changed AS (UPDATE ${table} AS stored SET value = next FROM locked WHERE stored.key = locked.key ` +
        `RETURNING stored.key, ${DURABLY} AS mark), ` +
        `outcome AS (SELECT json_object_agg(key, mark)::text FROM (${matching}) AS seen FULL JOIN changed USING (key))`;
    },
  },
};

/**
 * Returns a statement with four columns: whether the server is a replica, the layout's present code, the index of a
 * neighbour that has a key too, and the action's text. The action counts only with the same code and no neighbour.
 */
export function guardedSql(plan: Plan, { code, tables, neighbours }: Layout, form: Form, action: Action): string {
  const rivals = neighbours.map((name, index) =>
    `(SELECT '${index}'::text FROM ${nameOf(name)} WHERE ${form.isWanted})`
  );
  const isSafe = `(SELECT code = ${literal(code)} AND rival IS NULL FROM guard)`;
  return `WITH guard AS (SELECT ${layoutSql(plan)} AS code, coalesce(${[...rivals, "NULL"].join(", ")}) AS rival), ` +
    `${form.actions[action](nameOf(tables[0] ?? plan.wanted), isSafe)} ` +
    "SELECT pg_is_in_recovery()::text, code, rival, (SELECT * FROM outcome) FROM guard";
}
