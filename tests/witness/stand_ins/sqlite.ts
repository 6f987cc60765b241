/** SQLite, which evaluates the conditions of statements that were written for Postgres or MySQL. */

import { DatabaseSync } from "node:sqlite";

/** Opens a database in memory, with these further SQL functions. */
export function openSqlite(functions = {}) {
  const database = new DatabaseSync(":memory:");
  for (const [name, run] of Object.entries(functions)) database.function(name, { varargs: true }, run);
  return {
    exec: (sql) => database.exec(sql),
    /** Returns the rows as arrays. */
    rows(sql, ...values) {
      const statement = database.prepare(sql);
      statement.setReturnArrays(true);
      return statement.all(...values);
    },
    isInTransaction: () => database.isTransaction,
    [Symbol.dispose]: () => database.close(),
  };
}
