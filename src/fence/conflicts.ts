/**
 * Tells the errors that end a wait for the fence's row from other errors of `fence`.
 *
 * @module
 */

import { errorsIn } from "../base/error_code.ts";
import { DemocracyError } from "../base/errors.ts";
import type { Conflict } from "../host/holder.ts";
import { hasCode } from "./errors.ts";
import { type FenceTable, IDLE_TIMEOUT } from "./row.ts";
import type { Waiter } from "./waiter.ts";

/** Prisma's codes for a transaction that has timed out, as while it waits for the row, and for a conflict. */
const LIBRARY_CONFLICTS: readonly string[] = ["P2028", "P2034"];

/** The codes of other time limits on a statement or a transaction. */
const TIME_LIMITS: readonly string[] = [
  "25P04", // Postgres's transaction_timeout
  "1969", // MariaDB's max_statement_time
  "3024", // MySQL's max_execution_time
  "1317", // KILL QUERY, by which libraries and proxies enforce their limits in MySQL
  "P1008", // Prisma's socket_timeout
  "PROTOCOL_SEQUENCE_TIMEOUT", // The timeout of a query in `mysql2`
];

/** The `query_timeout` of `pg` and of PgBouncer, and the `timeout` of Knex, have no code of their own. */
const TIME_LIMIT_TEXT = /Query read timeout|query[_ ]timeout/u;

/**
 * Returns what an error of `table.take` says of the row, or undefined if another transaction has not caused it.
 * `idleTimeout` is the application's option. The transaction that has the row is probably of the same work, and so has
 * the same limit.
 */
export function conflictOf(
  error: unknown,
  table: FenceTable,
  waiter: Waiter,
  idleTimeout: number = IDLE_TIMEOUT,
): Conflict | undefined {
  if (hasCode(error, [...table.conflicts, ...LIBRARY_CONFLICTS])) return { lockLimit: idleTimeout, isCertain: true };
  if (error === waiter.signal.reason || error instanceof DemocracyError || error instanceof TypeError) return undefined;
  // No list has the time limits of every driver. So once the wait has met another transaction, any error may be one.
  const isLikely = waiter.hasMetRival || hasCode(error, TIME_LIMITS) ||
    errorsIn(error).some((each) => TIME_LIMIT_TEXT.test(String(Reflect.get(each, "message"))));
  return isLikely ? { lockLimit: idleTimeout, isCertain: false } : undefined;
}
