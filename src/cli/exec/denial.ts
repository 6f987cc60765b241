/**
 * Tells a store's refusal from its absence.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";

/** The codes of this package's errors, and Postgres's for a missing right, a refused login and an unknown database. */
const DENIAL_CODES: readonly unknown[] = ["job", "witness", "permission", "42501", "28000", "28P01", "3D000"];
/** Redis's errors have no code. */
const REDIS_DENIAL = /\b(?:NOPERM|NOAUTH|WRONGPASS)\b/u;

/** Whether an error, or one of its causes, will come again however long the caller waits. */
export function isDenial(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return DENIAL_CODES.includes(codeOf(error)) || REDIS_DENIAL.test(error.message) || isDenial(error.cause);
}
