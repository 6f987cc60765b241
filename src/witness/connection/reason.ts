/**
 * Reads the reason from a driver's error. This is not in `failures.ts`, because that file imports every store's code,
 * and some of that code needs this function.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";

/** Matches an OpenSSL error, and captures the readable reason between its codes and its source location. */
const OPENSSL_ERROR = /\b[\dA-F]+:error:[\dA-F]+:SSL routines:\w*:([^:\n]+):.*\n?/gu;

/**
 * Returns an error's message. A failure to reach a host with several addresses is an AggregateError without a message,
 * so its first error is used.
 */
export function reasonOf(error: unknown): string {
  const { message, errors } = Object(error);
  const reason = String(message || errors?.[0]?.message || (codeOf(error) ?? error));
  return reason.replace(OPENSSL_ERROR, "(TLS: $1)");
}
