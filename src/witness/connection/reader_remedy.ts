/**
 * A store that denies a call advises the rights of a member, which include writes. A command that only reads, such as a
 * monitor, needs fewer. So an adapter gives its error a second message, which such a command shows instead.
 *
 * @module
 */

import { isError } from "../../base/error_code.ts";

const readerMessages = new WeakMap<Error, string>();

/** Returns the `error`, and remembers the message that replaces its own for a command that only reads. */
export function withReaderRemedy(error: Error, message: string): Error {
  readerMessages.set(error, message);
  return error;
}

/** Returns the `failure` of a call, after putting the remedy for a reader into its message, if a cause has one. */
export function forReader(failure: unknown): unknown {
  if (!isError(failure)) return failure;
  for (let cause: unknown = failure, depth = 0; isError(cause) && depth < 8; cause = cause.cause, depth++) {
    const message = readerMessages.get(cause);
    if (message !== undefined) failure.message = failure.message.replace(cause.message, () => message);
  }
  return failure;
}
