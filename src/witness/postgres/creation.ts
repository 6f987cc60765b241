/**
 * Creates the witness's table. In the library's own schema it also creates the table of `fence()`, which holds the
 * fencing tokens.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";
import { STATEMENT_TIME } from "../connection/link.ts";
import { FENCE_COLUMNS, FENCE_NAME } from "./fence_table.ts";
import { identifier, literal, nameOf, ofTable, OWN, type Plan, schemaOid, type TableName } from "./names.ts";

/** The table's definition. */
export const COLUMNS = "(key text PRIMARY KEY, value text NOT NULL)";

/**
 * The key of the advisory lock that serializes the creation: "democrac" in ASCII. Every release must use the same key.
 */
export const CREATION_LOCK = "7234308701617807715";

/** How long the witness waits for a migration that is creating the fence's table, in ms. */
const FENCE_CREATION_WAIT = 100;

/**
 * The SQLSTATEs of a Postgres-compatible server that lacks the syntax, a feature or a function that `creationSql` uses.
 */
const LACKS_DO_BLOCK: readonly unknown[] = ["42601", "0A000", "42883"];

/** A table with its columns. */
export interface Definition extends TableName {
  readonly columns: string;
}

/** Returns the witness's table, and the fence's if it belongs in the same schema. */
export function definitionsFor(name: TableName): Definition[] {
  const fence = name.schema === FENCE_NAME.schema ? [{ ...FENCE_NAME, columns: FENCE_COLUMNS }] : [];
  return [{ ...name, columns: COLUMNS }, ...fence];
}

/** Returns the statement that error messages ask an administrator to run. */
export function createIfMissing(table: Definition): string {
  return `CREATE TABLE IF NOT EXISTS ${nameOf(table)} ${table.columns}`;
}

/** Creates the table. `run` resolves to the first row of a statement. */
export async function createPlanned(
  plan: Plan,
  run: (sql: string) => Promise<readonly unknown[] | undefined>,
): Promise<void> {
  try {
    await run(creationSql(plan));
  } catch (error) {
    if (!LACKS_DO_BLOCK.includes(codeOf(error))) throw error;
    // CockroachDB creates nothing in a DO block, so use plain statements. They run without the advisory lock, and so
    // never use `plan.fallback`: two roles with different rights could otherwise each create a table of their own.
    const [schema] = await run(`SELECT ${schemaOid(plan.wanted)}::text`) ?? [];
    if (schema === undefined) await run(`CREATE SCHEMA ${identifier(plan.wanted.schema)}`);
    await run(`CREATE TABLE ${nameOf(plan.wanted)} ${COLUMNS}`);
  }
}

/**
 * Returns one statement that takes the advisory lock and creates the table, unless one of the plan's candidates exists.
 * It changes to READ COMMITTED, because at a stricter level it would not see a table that was created while it waited
 * for the lock.
 */
function creationSql({ wanted, fallback, candidates }: Plan): string {
  const fallBack = fallback === undefined ? "" : `
    IF NOT has_database_privilege(current_database(), 'CREATE') THEN
      ${createTable(fallback)}
      RETURN;
    END IF;`;
  // Create the fence's table too. Otherwise `fence()` would create it inside the application's transaction, and block
  // all other calls of `fence()` until that transaction ends. Skip this if another role may create tables in the
  // schema, because that role may be the one that calls `fence()`, and must then own the table.
  const [, fence] = definitionsFor(wanted);
  const addFence = fence === undefined ? "" : `
    BEGIN
      SET LOCAL lock_timeout = ${FENCE_CREATION_WAIT};
      PERFORM FROM pg_catalog.pg_namespace, aclexplode(coalesce(nspacl, acldefault('n', nspowner)))
        LEFT JOIN pg_catalog.pg_roles AS role ON role.oid = grantee
        WHERE nspname = ${literal(fence.schema)} AND privilege_type = 'CREATE' AND rolsuper IS NOT TRUE
          AND rolname IS DISTINCT FROM current_user;
      IF NOT FOUND THEN ${createTable(fence, fence.columns)} END IF;
    EXCEPTION WHEN OTHERS THEN NULL;
    END;`;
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
        ${createTable(wanted, COLUMNS, true)}
      ELSE
        ${createTable(wanted)}
      END IF;
      ${addFence}
    END`;
  return `DO ${literal(body)}`;
}

/**
 * Returns the statements that create the schema inside a DO block, and revoke the rights of PUBLIC on it. Named roles
 * keep their default privileges, because a role for backups, or a login that replaces this one, needs them.
 */
export function createSchema(name: TableName): string {
  const schema = `SCHEMA ${identifier(name.schema)}`;
  return `CREATE ${schema}; REVOKE ALL ON ${schema} FROM PUBLIC;`;
}

/**
 * Returns the statements that create a table inside a DO block, and revoke the rights of PUBLIC. Outside the library's
 * own schema they also revoke the default privileges of all other roles, because an HTTP API may expose that schema,
 * and a record holds its cluster's secret key. The block must then have declared the text variable `other`.
 */
export function createTable(
  name: TableName,
  columns: string = COLUMNS,
  isOurSchema: boolean = name.schema === OWN.schema,
): string {
  const table = `TABLE ${nameOf(name)}`;
  const creation = `CREATE ${table} ${columns}; REVOKE ALL ON ${table} FROM PUBLIC;`;
  if (isOurSchema) return creation;
  const oid = `to_regclass(${literal(nameOf(name))})`;
  const grants = `pg_catalog.pg_class, aclexplode(relacl) WHERE oid = ${oid} AND grantee <> relowner`;
  return `${creation}
    FOR other IN SELECT DISTINCT grantee::regrole::text FROM ${grants} LOOP
      EXECUTE ${literal(`REVOKE ALL ON ${table} FROM `)} || other;
    END LOOP;`;
}
