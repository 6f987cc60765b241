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

/** The table's other place, in old databases and for a role without `CREATE`. It stays in use wherever it exists. */
export const RELEASED: TableName = { schema: "public", table: "democracy_witness" };

/**
 * The table's default place. The schema is not called `democracy`, which is a likely name for a role: `"$user"` in the
 * default search path would put that role's own new tables into the schema.
 */
export const OWN: TableName = { schema: "_democracy", table: RELEASED.table };

/** Where to look for the witness's table and where to create it, according to the options. */
export interface Plan {
  /** Where the table is created. */
  readonly wanted: TableName;
  /** Where it is created instead, if the schema of `wanted` is missing and the role may not create it. */
  readonly fallback?: TableName;
  /** The names that the witness's table can have. The witness uses whichever of these tables exists. */
  readonly candidates: readonly TableName[];
  /**
   * The default tables, if the options choose another. They may serve other clusters, but a record with our key in one
   * of them means that some members of this cluster use the wrong table.
   */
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

/** Quotes an identifier. The default names need no quotes, and are left bare so that messages read better. */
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

/**
 * Returns a subquery for a table's oid, or for another `column` of its row. Unlike `to_regclass`, it needs no rights.
 */
export function ofTable(name: TableName, column = "oid"): string {
  return `(SELECT ${column} FROM pg_catalog.pg_class AS class ` +
    `WHERE relname = ${literal(name.table)} AND relnamespace = ${schemaOid(name)})`;
}
