/**
 * The errors of `fence`, and the codes in those of the database.
 *
 * @module
 */

import { Checks } from "../base/checks.ts";
import { brand, DemocracyError } from "../base/errors.ts";

/** Validates the arguments of `fence`. */
export const FENCE: Checks = new Checks("fence");
/** Validates a call of `save`. */
export const SAVE: Checks = new Checks("save");

/**
 * The database has refused a leader or a run, because a later one has committed. Let it end the transaction.
 *
 * If refusals repeat, two services have the same `cluster` name, or a wrong clock has stored a token from the future.
 * The log says how to repair the row. If that clock has also made a schedule run its future firings, stop all members
 * and delete the row instead.
 *
 * A firing is also refused if its progress was dropped, as when a restored record makes an old firing run again. It
 * could repeat its writes, so it cannot be retried. Check its data, finish it by hand, and dismiss it.
 */
export class FencedError extends DemocracyError {
  /** The token of the work that was refused. */
  readonly token: number;
  /** The highest token that the database has seen for this election or job. */
  readonly storedToken: number;

  /**
   * Creates the error.
   *
   * @param message The error message.
   * @param token The token of the work that was refused.
   * @param storedToken The token in the database.
   */
  constructor(message: string, token: number, storedToken: number) {
    super("fenced", message);
    this.name = "FencedError";
    this.token = token;
    this.storedToken = storedToken;
  }
}
brand(FencedError, "FencedError");

/** Creates the error for a `tx` whose statements commit one by one. */
export function noTransactionError(): TypeError {
  return new TypeError(FENCE.message(
    '"tx" is not in a transaction. Pass the object that your library gives to the callback of a transaction, or a ' +
      "connection after its BEGIN, and not the pool",
  ));
}

/** The properties in which libraries keep the original error of their driver. */
const WRAPPED_IN = ["cause", "meta", "driverAdapterError", "original"];
const WRAPPER_DEPTH = 4;

/** Whether an error, or one that it wraps, has one of these SQLSTATEs or error numbers. */
export function hasCode(error: unknown, codes: readonly string[], depth: number = WRAPPER_DEPTH): boolean {
  if (typeof error !== "object" || error === null || depth < 0) return false;
  return ["code", "errno", "originalCode"].some((field) => codes.includes(String(Reflect.get(error, field)))) ||
    WRAPPED_IN.some((field) => hasCode(Reflect.get(error, field), codes, depth - 1));
}
