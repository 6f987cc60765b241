/**
 * Tells a store's refusal from its absence.
 *
 * @module
 */

import { codeOf } from "../../base/error_code.ts";
import { STORE_KINDS } from "../../witness/urls/kinds.ts";

/** The codes of this package's errors. */
const OWN_DENIALS: readonly unknown[] = ["job", "witness", "permission"];

/** Whether an error, or one of its causes, will come again however long the caller waits. */
export function isDenial(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return OWN_DENIALS.includes(codeOf(error)) || Object.values(STORE_KINDS).some((kind) => kind.isDenial(error)) ||
    isDenial(error.cause);
}
