/**
 * Runs statements in the transactions of other libraries, which it knows by their methods.
 *
 * @module
 */

import { describe } from "../base/errors.ts";
import { FENCE, noTransactionError } from "./errors.ts";
import type { Transaction } from "./row.ts";

/**
 * Runs one statement in the application's open transaction.
 *
 * @param sql The statement. Its parameters are `$1`, `$2` and so on for Postgres, and `?` for MySQL.
 * @param values The parameters.
 * @returns The rows, as an array or as the property `rows`.
 */
export type RunStatement = (sql: string, values: string[]) => PromiseLike<unknown>;

/** Prisma's codes for a transaction that has timed out, as while it waits for the row, and for a conflict. */
export const LIBRARY_CONFLICTS: readonly string[] = ["P2028", "P2034"];

// deno-lint-ignore no-explicit-any -- Their types would need their packages.
type Foreign = any;

interface Adapter {
  /** In the library's own words. */
  readonly database: string | undefined;
  readonly run: RunStatement;
  readonly isOpen?: boolean;
  /** Whether it takes `?` on Postgres too. */
  readonly numbersValues?: boolean;
}

/** The first that fits applies. Each name is followed by the methods that identify the library. */
const ADAPTERS: readonly (readonly [name: string, methods: readonly string[], adapt: (tx: Foreign) => Adapter])[] = [
  ["Prisma", ["$queryRawUnsafe"], (tx) => {
    if (tx.$connect !== undefined) throw noTransactionError();
    return { database: tx._activeProvider, isOpen: true, run: (sql, values) => tx.$queryRawUnsafe(sql, ...values) };
  }],
  ["Drizzle", ["execute", "selectDistinct"], (tx) => ({
    database: tx.dialect.escapeParam(0) === "$1" ? "postgres" : "mysql",
    run: (sql, params) => tx.execute({ getSQL: () => ({ toQuery: () => ({ sql, params }) }) }),
  })],
  ["Kysely", ["executeQuery", "selectFrom"], (tx) => ({
    database: tx.selectFrom("a").where("a", "=", 1).compile().sql.includes("$1") ? "postgres" : "mysql",
    run: (sql, parameters) =>
      tx.executeQuery({
        sql,
        parameters,
        query: { kind: "RawNode", sqlFragments: [sql], parameters: [] },
        queryId: {},
      }),
  })],
  ["Knex", ["raw", "queryBuilder"], (tx) => ({
    database: tx.client.dialect,
    numbersValues: true,
    run: (sql, values) => tx.raw(sql, values),
  })],
  ["TypeORM", ["query", "getRepository"], (tx) => ({
    database: (tx.dataSource ?? tx.connection ?? tx).options.type,
    run: (sql, values) => tx.query(sql, values),
  })],
  ["postgres", ["unsafe"], (tx) => ({
    database: "postgres",
    run: (sql, values) => tx.unsafe(sql, values, { prepare: true }),
  })],
  ["mysql2", ["query", "execute", "escapeId"], (tx) => ({
    database: "mysql",
    run: (sql, values) => (tx.promise?.() ?? tx).query(sql, values),
  })],
  ["pg", ["query", "connect", "on"], (tx) => ({ database: "postgres", run: (sql, values) => tx.query(sql, values) })],
];

/** Throws a TypeError unless `tx` is of a known library and database, or a function. */
export function transactionOf(tx: Foreign, given: Transaction["dialect"] | undefined): Transaction {
  const { database = given ?? "postgres", run, isOpen, numbersValues } = adapterOf(tx);
  const dialect = /postgres/u.test(database) ? "postgres" : /mysql|mariadb/u.test(database) ? "mysql" : undefined;
  if (dialect === undefined) throw FENCE.wrongType("tx", "of Postgres, MySQL or MariaDB", database);
  return {
    dialect,
    isOpen,
    async run(sql, values = []): Promise<string[]> {
      let count = 0;
      const text = dialect === "mysql" || numbersValues ? sql : sql.replaceAll("?", () => `$${++count}`);
      const result = await run(text, [...values]);
      return /^(?:SELECT|SHOW) |RETURNING/u.test(sql) ? rowsIn(result).map(lastColumnOf) : [];
    },
  };
}

function adapterOf(tx: Foreign): Adapter {
  const [, , adapt] = ADAPTERS.find(([, methods]) => methods.every((name) => typeof tx?.[name] === "function")) ?? [];
  if (adapt !== undefined) return adapt(tx);
  if (typeof tx === "function") return { database: undefined, run: tx };
  throw new TypeError(FENCE.message(
    `"tx" must be a transaction of ${ADAPTERS.map(([name]) => name).join(", ")}, got ${describe(tx)}. For another ` +
      "library, pass a function that returns the rows of a statement: fence((sql, values) => tx.query(sql, values), context)",
  ));
}

function rowsIn(result: Foreign): unknown[] {
  // `mysql2` answers with the rows and their fields. None of our statements has two rows.
  const rows = result?.rows ?? (result?.length === 2 && Array.isArray(result[0]) ? result[0] : result);
  if (Array.isArray(rows)) return rows;
  throw new TypeError(FENCE.message(`the function "tx" must resolve to the statement's rows, got ${describe(result)}`));
}

/** By position, because libraries can rename columns. */
function lastColumnOf(row: unknown): string {
  const value = Object.values(Object(row)).at(-1);
  return ArrayBuffer.isView(value) ? new TextDecoder().decode(value as Uint8Array) : String(value);
}
