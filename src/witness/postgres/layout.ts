/**
 * Finds out from the catalog which tables of a `Plan` exist. The plan's _candidates_ are the names that the witness's
 * table can have. Its _neighbours_ are the default tables, which are only checked for a record with the same key.
 *
 * @module
 */

import { ofTable, type Plan, RELEASED, type TableName } from "./names.ts";

/** Which of a plan's tables exist. */
export interface Layout {
  /** The value of {@linkcode layoutSql}. */
  readonly code: string;
  /** The candidates that exist. More than one is an error, because members could then use different tables. */
  readonly tables: readonly TableName[];
  /** The neighbours that exist, and that this role may read. */
  readonly neighbours: readonly TableName[];
}

const READABLE = "has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(class.oid, 'SELECT')";

/**
 * Returns an SQL expression with one digit for each candidate and each neighbour. The digit is 1 if the table exists
 * and, for a neighbour, if this role may read it.
 */
export function layoutSql({ candidates, neighbours }: Plan): string {
  const digit = (name: TableName, condition: string): string => {
    const counts = name === RELEASED ? `${condition} AND NOT ${isViewOf(candidates[0]!)}` : condition;
    return `coalesce(${ofTable(name, `(${counts})::int`)}, 0)`;
  };
  const digits = [
    ...candidates.map((name) => digit(name, "true")),
    ...neighbours.map((name) => digit(name, READABLE)),
  ];
  return `concat(${digits.join(", ")})`;
}

/**
 * Returns the condition that a relation is a view of the table `name`. Such a view is only another name for that table,
 * and does not count as a second one.
 */
function isViewOf(name: TableName): string {
  return "(relkind = 'v' AND EXISTS (SELECT FROM pg_catalog.pg_depend " +
    "WHERE classid = 'pg_catalog.pg_rewrite'::regclass " +
    "AND objid = (SELECT oid FROM pg_catalog.pg_rewrite WHERE ev_class = class.oid AND rulename = '_RETURN') " +
    `AND refobjid = ${ofTable(name)}))`;
}

/** Reads the value of {@linkcode layoutSql}. */
export function layoutOf({ candidates, neighbours }: Plan, code: string): Layout {
  return {
    code,
    tables: candidates.filter((_, index) => code[index] === "1"),
    neighbours: neighbours.filter((_, index) => code[candidates.length + index] === "1"),
  };
}
