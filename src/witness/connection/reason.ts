/**
 * Reads the reason from a driver's error. It is apart from `failures.ts`, which imports every store.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";

/** OpenSSL puts its reason between codes and a place in its source, and ends with a line break. */
const OPENSSL_ERROR = /\b[\dA-F]+:error:[\dA-F]+:SSL routines:\w*:([^:\n]+):.*\n?/gu;

/** A failure to reach a name with several addresses has no message of its own. */
export function reasonOf(error: unknown): string {
  const { message, errors } = Object(error);
  const reason = String(message || errors?.[0]?.message || (codeOf(error) ?? error));
  return reason.replace(OPENSSL_ERROR, "(TLS: $1)");
}
