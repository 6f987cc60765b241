/**
 * The options that choose the table in Postgres.
 *
 * @module
 */

import { JOIN } from "../../base/checks.ts";

/**
 * Where `postgres()` keeps the records. All members of a cluster need the same values.
 *
 * There are two default tables: `democracy_witness` in the schemas `_democracy` and `public`. Naming one of them only
 * says where to create it. If the other exists, members use that. With any other table, a call fails if a default table
 * that the role may read has a record with the same key. A member cannot notice members that use yet another table.
 */
export interface TableOptions {
  /**
   * The table's schema, spelled exactly and without quotes. It is created if it is missing. It must be set if the
   * connection names a schema other than `public`. Do not name it after a role, or that role's new tables go there.
   *
   * @default "_democracy", or "public" if the table is already there or the role may create no schema
   */
  readonly schema?: string;
  /**
   * The table's name, spelled exactly and without quotes. It is created if it is missing. To rename a table, stop
   * every service that uses it, and run `ALTER TABLE`. Otherwise their finished jobs run again.
   *
   * @default "democracy_witness"
   */
  readonly table?: string;
}

/** The names of the {@linkcode TableOptions}. */
export const TABLE_OPTIONS: readonly string[] = ["schema", "table"];

/** The longest name in bytes. Postgres would silently truncate a longer one. */
const NAME_BYTES = 63;

/** Returns the two validated options and ignores all others, or throws a TypeError or RangeError. */
export function readTableOptions({ schema, table }: TableOptions): TableOptions {
  if (schema !== undefined) JOIN.text("schema", schema, NAME_BYTES);
  if (table !== undefined) JOIN.text("table", table, NAME_BYTES);
  // In pg_temp, each connection would have a table of its own.
  if (schema?.startsWith("pg_")) throw JOIN.outOfRange("schema", 'a name without the reserved prefix "pg_"', schema);
  return { schema, table };
}
