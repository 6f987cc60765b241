/**
 * What an administrator must know about tables that have just been created.
 *
 * @module
 */

import { ON_CHANGING } from "../../base/change_advice.ts";
import { createIfMissing, type Definition } from "./creation.ts";
import { toRun } from "./errors.ts";
import { identifier, literal, nameOf } from "./names.ts";

/** The quoted names of the roles, or of the publications, that each warning in `NEW_TABLE_TEXTS` is about. */
type Surroundings = Record<"writers" | "readers" | "revoked" | "backups" | "publications", readonly string[]>;

/** The warnings about new tables. */
export interface TableWarnings {
  readonly always: readonly string[];
  /**
   * The warning about roles that can read the witness's table. It is logged only once a cluster's secret key is written
   * there.
   */
  readonly withKey: string | undefined;
}

/**
 * Asks the catalog about new tables of one schema, the witness's first, and returns the warnings. A missing table is
 * left out. `run` sends a statement and resolves to its single value.
 */
export async function warningsAbout(
  tables: readonly Definition[],
  run: (sql: string) => Promise<string | undefined>,
): Promise<TableWarnings> {
  const sql = `SELECT json_build_array(${tables.map(surroundingsSql).join(", ")})::text`;
  const found: readonly (Surroundings | null)[] = JSON.parse(await run(sql) ?? "[]");
  const warning = (kind: keyof Surroundings, among: readonly Definition[] = tables): string[] => {
    const lists = among.map((_, index) => found[index]?.[kind] ?? []);
    const concerned = among.filter((_, index) => lists[index]!.length > 0);
    const names = [...new Set(lists.flat())].sort().join(", ");
    return names === "" ? [] : [NEW_TABLE_TEXTS[kind](names, concerned.map(nameOf).join(", "), concerned)];
  };
  return {
    always: [...warning("publications"), ...warning("writers"), ...warning("revoked"), ...warning("backups")],
    withKey: warning("readers", tables.slice(0, 1))[0],
  };
}

const NEW_TABLE_TEXTS: Record<keyof Surroundings, (names: string, tables: string, all: Definition[]) => string> = {
  publications: (names, tables, all) =>
    `A Postgres publication (${names}) includes the new ${tables}. A subscriber that lacks a table stops applying ` +
    "all changes, so connect to each subscriber. " +
    toRun([`CREATE SCHEMA IF NOT EXISTS ${identifier(all[0]!.schema)}`, ...all.map(createIfMissing)]),
  writers: (names, tables) =>
    `Default privileges let other Postgres roles (${names}) change the new ${tables}, which can cause two leaders ` +
    "or repeat a job. If no member logs in through one of them, put it in the place of ROLE. " +
    toRun([`REVOKE INSERT, UPDATE, DELETE, TRUNCATE, TRIGGER ON ${tables} FROM ROLE`]),
  readers: (names, table) =>
    `Default privileges let other Postgres roles (${names}) read the cluster's key in the new ${table}. Backups and ` +
    `members need that. If you do not trust one of these roles, give the cluster a "secret". ${ON_CHANGING.firstSecret}. ` +
    `Or run as an administrator: REVOKE SELECT ON ${table} FROM ROLE;`,
  backups: (names, tables, all) =>
    `Postgres roles that read other tables by default (${names}) may not read the new ${tables}, so pg_dump fails ` +
    "under them. If one makes your backups, put it in the place of ROLE. " +
    toRun([`GRANT USAGE ON SCHEMA ${identifier(all[0]!.schema)} TO ROLE`, `GRANT SELECT ON ${tables} TO ROLE`]),
  revoked: (names, tables) =>
    `The default privileges of other Postgres roles (${names}) were revoked on the new ${tables}, because an API ` +
    "may expose that schema, so pg_dump fails under those roles. Put your backup's role in the place of ROLE. " +
    `A member's role also needs INSERT and UPDATE. ${toRun([`GRANT SELECT ON ${tables} TO ROLE`])}`,
};

function surroundingsSql(name: Definition): string {
  const roles = (source: string, condition: string): string =>
    `ARRAY(SELECT grantee::regrole::text FROM ${source} WHERE grantee NOT IN (0, relowner) AND ${condition})`;
  const holders = (rights: string): string =>
    roles(
      "aclexplode(relacl)",
      `privilege_type IN (${rights}) AND has_schema_privilege(grantee, relnamespace, 'USAGE')`,
    );
  const revoked = roles(
    "pg_catalog.pg_default_acl, aclexplode(defaclacl)",
    "defaclrole = relowner AND defaclobjtype = 'r' AND defaclnamespace IN (0, relnamespace) " +
      "AND NOT has_table_privilege(grantee, class.oid, privilege_type)",
  );
  // A role whose default privileges are only SELECT is assumed to make backups. A role that may also write is assumed
  // to serve an application.
  const backups = roles(
    "pg_catalog.pg_default_acl, aclexplode(defaclacl)",
    `defaclobjtype = 'r' AND grantee::regrole::text <> ALL (${revoked})
      AND NOT (has_table_privilege(grantee, class.oid, 'SELECT') AND has_schema_privilege(grantee, relnamespace, 'USAGE'))
      GROUP BY grantee HAVING bool_and(privilege_type = 'SELECT')`,
  );
  return `(SELECT json_build_object(
    'writers', ${holders("'INSERT', 'UPDATE', 'DELETE', 'TRUNCATE', 'TRIGGER'")},
    'readers', ${holders("'SELECT'")},
    'revoked', ${revoked},
    'backups', ${backups},
    'publications', ARRAY(SELECT quote_ident(pubname) FROM pg_catalog.pg_publication_tables
      WHERE schemaname = ${literal(name.schema)} AND tablename = ${literal(name.table)})
  ) FROM pg_catalog.pg_class AS class WHERE class.oid = to_regclass(${literal(nameOf(name))}))`;
}
