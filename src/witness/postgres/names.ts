/**
 * The names that the table can have, and how SQL spells them.
 *
 * @module
 */

import type { TableOptions } from "../connection/table_options.ts";

/** A table that may or may not exist. */
export interface TableName {
  readonly schema: string;
  readonly table: string;
}

/** The only table that 0.2.0 knows. */
export const RELEASED: TableName = { schema: "public", table: "democracy_witness" };

/**
 * Not `democracy`, which is a likely name for a role. `"$user"` in the default search path would send that role's own
 * new tables into our schema.
 */
export const OWN: TableName = { schema: "_democracy", table: RELEASED.table };

/** What the options ask for. */
export interface Plan {
  /** Where the table is created. */
  readonly wanted: TableName;
  /** Where it is created instead, if the schema of `wanted` is missing and the role may not create it. */
  readonly fallback?: TableName;
  /** Whichever of these exists is the table. */
  readonly candidates: readonly TableName[];
  /** The tables of members without options, if ours is another. They may serve other clusters. */
  readonly neighbours: readonly TableName[];
}

/** Returns the plan for validated options. */
export function planOf({ schema, table }: TableOptions): Plan {
  const wanted = { schema: schema ?? OWN.schema, table: table ?? OWN.table };
  const usual = [OWN, RELEASED];
  if (!usual.some((name) => nameOf(name) === nameOf(wanted))) {
    return { wanted, candidates: [wanted], neighbours: usual };
  }
  return { wanted, fallback: schema === undefined ? RELEASED : undefined, candidates: usual, neighbours: [] };
}

/** Quotes a name. Ours need no quotes, and read better in messages without. */
export function identifier(name: string): string {
  return /^(?:_democracy|public|democracy_(?:witness|fence))$/u.test(name) ? name : `"${name.replaceAll('"', '""')}"`;
}

/** Quotes a text, whatever `standard_conforming_strings` is. */
export function literal(text: string): string {
  return `E'${text.replaceAll(/['\\]/gu, "$&$&")}'`;
}

/** Returns the name with its schema, so that `search_path` does not matter. */
export function nameOf({ schema, table }: TableName): string {
  return `${identifier(schema)}.${identifier(table)}`;
}

/** Returns a subquery for a schema's oid, or NULL. */
export function schemaOid({ schema }: TableName): string {
  return `(SELECT oid FROM pg_catalog.pg_namespace WHERE nspname = ${literal(schema)})`;
}

/** Returns a subquery for a table's oid, or for another `column` of its row. Unlike `to_regclass`, it needs no rights. */
export function ofTable(name: TableName, column = "oid"): string {
  return `(SELECT ${column} FROM pg_catalog.pg_class AS class ` +
    `WHERE relname = ${literal(name.table)} AND relnamespace = ${schemaOid(name)})`;
}
