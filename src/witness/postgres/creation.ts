/**
 * Creates the table.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";
import { STATEMENT_TIME } from "../connection/link.ts";
import { identifier, literal, nameOf, ofTable, type Plan, schemaOid, type TableName } from "./names.ts";

/** The table's definition. */
export const COLUMNS = "(key text PRIMARY KEY, value text NOT NULL)";

/** The key of the advisory lock: "democrac" in ASCII. Every release must take the same one. */
export const CREATION_LOCK = "7234308701617807715";

/** A server answers with these if it lacks the syntax, a feature or a function of the DO block. */
const LACKS_DO_BLOCK: readonly unknown[] = ["42601", "0A000", "42883"];

/** Creates the table. `run` resolves to the first row of a statement. */
export async function createPlanned(
  plan: Plan,
  run: (sql: string) => Promise<readonly unknown[] | undefined>,
): Promise<void> {
  try {
    await run(creationSql(plan));
  } catch (error) {
    if (!LACKS_DO_BLOCK.includes(codeOf(error))) throw error;
    // CockroachDB creates nothing in a DO block. Without the lock, a fallback could give two roles a table each.
    const [schema] = await run(`SELECT ${schemaOid(plan.wanted)}::text`) ?? [];
    if (schema === undefined) await run(`CREATE SCHEMA ${identifier(plan.wanted.schema)}`);
    await run(`CREATE TABLE ${nameOf(plan.wanted)} ${COLUMNS}`);
  }
}

/**
 * Returns one statement that creates the table, unless a candidate exists. It changes to READ COMMITTED, because at a
 * stricter level it would see the catalog as it was before it waited for the lock.
 */
function creationSql({ wanted, fallback, candidates }: Plan): string {
  const fallBack = fallback === undefined ? "" : `
    IF NOT has_database_privilege(current_database(), 'CREATE') THEN
      ${createTable(fallback)}
      RETURN;
    END IF;`;
  const body = `
    DECLARE other text;
    BEGIN
      COMMIT;
      SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
      SET LOCAL lock_timeout = ${STATEMENT_TIME};
      PERFORM pg_advisory_xact_lock(${CREATION_LOCK});
      IF coalesce(${candidates.map((name) => ofTable(name)).join(", ")}) IS NOT NULL THEN RETURN; END IF;
      IF ${schemaOid(wanted)} IS NULL THEN
        ${fallBack}
        ${createSchema(wanted)}
      END IF;
      ${createTable(wanted)}
    END`;
  return `DO ${literal(body)}`;
}

/** Returns statements for a block that has declared `other`. */
export function createSchema(name: TableName): string {
  const schema = `SCHEMA ${identifier(name.schema)}`;
  const grants = `pg_catalog.pg_namespace, aclexplode(nspacl) WHERE oid = ${schemaOid(name)} AND grantee <> nspowner`;
  return `CREATE ${schema}; ${revoke(schema, grants)}`;
}

/** As {@linkcode createSchema}. */
export function createTable(name: TableName, columns: string = COLUMNS): string {
  const table = `TABLE ${nameOf(name)}`;
  const oid = `to_regclass(${literal(nameOf(name))})`;
  const grants = `pg_catalog.pg_class, aclexplode(relacl) WHERE oid = ${oid} AND grantee <> relowner`;
  return `CREATE ${table} ${columns}; ${revoke(table, grants)}`;
}

/** Takes back what default privileges have granted, because a record holds its cluster's key. */
function revoke(object: string, grants: string): string {
  return `
    FOR other IN SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END FROM ${grants} LOOP
      EXECUTE ${literal(`REVOKE ALL ON ${object} FROM `)} || other;
    END LOOP;`;
}
