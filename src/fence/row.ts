/**
 * The row of an election or job, in any database.
 *
 * @module
 */

import type { Waiter } from "./waiter.ts";

/** The default of the option `idleTimeout`, in ms. */
export const IDLE_TIMEOUT = 300_000;

/** The application's transaction. */
export interface Transaction {
  readonly dialect: "postgres" | "mysql";
  /** Set if its library vouches for it. */
  readonly isOpen?: boolean;
  /** Whether its library needs a guard, which has not found its place. */
  readonly lacksGuard: boolean;
  /**
   * What its driver does if Postgres ends the session. One that "commits" sends the remaining statements in a new one,
   * and one that "crashes" takes the process with it.
   */
  readonly sessionEnd: "survives" | "unknown" | "commits" | "crashes";
  /** Runs a statement that has a `?` for each value. Resolves to the last column of each row. */
  run(sql: string, values?: readonly string[]): Promise<string[]>;
}

/** A row that names this holder, and is locked until the transaction ends. */
export interface HeldRow {
  /** Empty until the first write. */
  readonly progress: string;
  /** The idle limit that is in force, in ms. */
  readonly idleTimeout?: number;
  /** Replaces `progress`. Returns false, and changes nothing, outside the transaction that has locked the row. */
  write(progress: string): Promise<boolean>;
}

/** The values that find a row, and those that name its holder. */
export interface RowValues {
  readonly key: readonly [cluster: string, election: string];
  readonly holder: readonly [token: string, member: string, claim: string];
}

/** The fence's table in one kind of database. */
export interface FenceTable {
  readonly name: string;
  /** The codes of errors that another transaction causes. */
  readonly conflicts: readonly string[];
  /**
   * Locks the row and takes it over, or returns the token of the later holder that has it. It writes the row even for the
   * same holder, so that a transaction with an older snapshot conflicts.
   */
  take(tx: Transaction, values: RowValues, waiter: Waiter, idleTimeout: number | undefined): Promise<HeldRow | number>;
  /** Keeps the transaction from committing. */
  fail(tx: Transaction): Promise<void>;
}
