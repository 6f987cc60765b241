/**
 * The fence's row of an election or job, in any database. The row names its holder: the latest leadership or run that
 * has committed a fenced transaction.
 *
 * @module
 */

import type { Waiter } from "./waiter.ts";

/** The default of the option `idleTimeout`, in ms. */
export const IDLE_TIMEOUT = 300_000;

/** The application's transaction. */
export interface Transaction {
  readonly dialect: "postgres" | "mysql";
  /** Set if the library guarantees that a transaction is open, so that the fence need not test that. */
  readonly isOpen?: boolean;
  /**
   * Whether statements could follow a rollback and commit by themselves, because no guard could be installed
   * (`guards.ts`).
   */
  readonly lacksGuard: boolean;
  /** Whether the handle sends its statements to the pool once the transaction has ended. No guard can stop those. */
  readonly fallsBack: boolean;
  /**
   * What the driver does if the server ends the session. With "survives", later statements throw. With "commits", they
   * are sent in a new session, where each commits by itself. With "crashes", the process dies.
   */
  readonly sessionEnd: "survives" | "unknown" | "commits" | "crashes";
  /** Runs a statement that has a `?` for each value. Resolves to the last column of each row. */
  run(sql: string, values?: readonly string[]): Promise<string[]>;
}

/** A row that names this holder, and is locked until the transaction ends. */
export interface HeldRow {
  /** Empty until the first write. */
  readonly progress: string;
  /** The ms without a statement after which Postgres ends this transaction. Undefined in MySQL. */
  readonly idleTimeout?: number;
  /**
   * Replaces the progress if it is `expected`, and returns the text that the row then has. Returns undefined, and
   * changes nothing, outside the transaction that has locked the row.
   */
  swap(expected: string, next: string): Promise<string | undefined>;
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
   * Locks the row and writes this holder into it, or returns the token of the later holder that the row names. It
   * writes even if the row already names this holder, so that a transaction with an older snapshot gets a conflict.
   */
  take(tx: Transaction, values: RowValues, waiter: Waiter, idleTimeout: number | undefined): Promise<HeldRow | number>;
  /** Keeps the transaction from committing. */
  fail(tx: Transaction, options?: { readonly isBeforeTake: boolean }): Promise<void>;
}
