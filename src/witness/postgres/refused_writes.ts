/**
 * Keeps retries of writes from filling the log of a read-only server. Postgres logs the whole text of each statement
 * that it refuses, and the server may be read-only because its disk is full.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";
import { type Query, refusesWrites, WRITE_CHECK } from "./client.ts";
import { refusedWriteError, SQLSTATE } from "./errors.ts";
import { limited } from "./statements.ts";

/**
 * How many writes the server may refuse before each write is preceded by a check. It is more than one because a pooler
 * can give the check its only writable session, and the next few writes its read-only ones.
 */
const MAX_REFUSALS = 10;

/** Counts the refusals for all connections to one store, because a connection is replaced soon after a failure. */
export class RefusedWrites {
  #count = 0;

  /** Call this with the error of each failed statement. */
  note(error: unknown): void {
    if (codeOf(error) === SQLSTATE.readOnly) this.#count++;
  }

  /** Call this before each write. After many refusals, it asks the server, and throws if that is still read-only. */
  async check(query: Query, signal: AbortSignal): Promise<void> {
    if (this.#count < MAX_REFUSALS) return;
    if (refusesWrites(await query(limited(WRITE_CHECK), [], signal))) throw refusedWriteError();
    this.#count = 0;
  }
}
