/**
 * Keeps a former leader's transactions from committing, and commits the progress of work together with its writes. It
 * works on Postgres, MySQL and MariaDB, with any witness or none.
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
