/**
 * Reads the reason from a driver's error. It is apart from `failures.ts`, which imports every store.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";

/** A failure to reach a name with several addresses has no message of its own. */
export function reasonOf(error: unknown): string {
  const { message, errors } = Object(error);
  return message || errors?.[0]?.message || (codeOf(error) ?? String(error));
}
