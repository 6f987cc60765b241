/**
 * Keeps a former leader's transactions from committing, and commits the progress of work together with its writes. It
 * works on Postgres, MySQL and MariaDB, with any witness or none.
 *
 * In Postgres:
 *
 * - It needs advisory locks and `DO` blocks, which a compatible database such as CockroachDB may lack.
 * - To fence more than a thousand shards at once, raise `max_locks_per_transaction`.
 * - When a successor ends the session of frozen work, that work gets an error for a closed connection. Rarely, the
 *   error reaches the connection's next user, which behind a pooler can be another client.
 * - Prisma 6 with `engineType = "client"` loses a connection of its pool for each ended session.
 * - Prisma 6.13 and 6.14 survive an ended session if `adapter-pg` gets a pool with `error` listeners on itself and on
 *   each of its clients.
 *
 * In MySQL and MariaDB:
 *
 * - Call `fence` before any savepoint or nested transaction, because a refusal removes all savepoints. In TypeORM, it
 *   would also leave a read-only transaction open on the pool's connection.
 * - With Prisma on MySQL, or with `innodb_rollback_on_timeout`, a waiting `fence` ignores its signal for all of
 *   `innodb_lock_wait_timeout`. Lower that for these sessions.
 *
 * @example
 * ```ts
 * import type { Democracy } from "@polis/democracy";
 * import { fence } from "@polis/democracy/fence";
 * import { schedule } from "@polis/democracy/jobs";
 *
 * type Transaction = { execute(sql: string): Promise<unknown> };
 * type Database = { transaction(work: (tx: Transaction) => Promise<void>): Promise<void> };
 *
 * function payInterest(democracy: Democracy, db: Database): void {
 *   schedule(democracy, "interest", "0 3 * * *", (run) =>
 *     db.transaction(async (tx) => {
 *       const { progress, save } = await fence(tx, run);
 *       if (progress === "done") return; // an earlier attempt at this firing has committed
 *       await tx.execute("UPDATE accounts SET balance = balance * 1.0001");
 *       await save("done");
 *       run.signal.throwIfAborted(); // after a cancel, roll back
 *     }));
 * }
 * ```
 *
 * @module
 */

export type { RunStatement } from "./adapters.ts";
export { FencedError } from "./errors.ts";
export { type Fence, fence, type FenceOptions, type FenceWithoutName } from "./fence.ts";
