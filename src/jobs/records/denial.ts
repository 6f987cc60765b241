/**
 * Tells a store that refuses calls, as for a missing permission, from a store that is only unreachable.
 *
 * @module
 */

import type { Democracy } from "../../api/democracy.ts";
import { codeOf, isError } from "../../base/error_code.ts";
import { describe, JobError } from "../../base/errors.ts";
import { jobHostOf } from "../job_host.ts";
import { STORE_KINDS } from "../../witness/connection/kinds.ts";
import { declaredBy } from "../status.ts";

/** The codes of this package's own errors that waiting does not cure. */
const OWN_DENIALS: readonly unknown[] = ["job", "witness", "permission"];

/** Whether an error, or one of its causes, will come again however long the caller waits. */
export function isDenial(error: unknown): boolean {
  if (!isError(error)) return false;
  return OWN_DENIALS.includes(codeOf(error)) || Object.values(STORE_KINDS).some((kind) => kind.isDenial(error)) ||
    isDenial(error.cause);
}

/** Rejects with a JobError if the store refuses the job for a reason that only a person can cure. */
export function lastingDenial(democracy: Democracy, name: string, verb: string): Promise<never> {
  return new Promise((_, reject) => {
    declaredBy(jobHostOf(democracy)).get(name)?.whileUnrecorded((cause) => {
      if (!isDenial(cause)) return;
      reject(new JobError(`Cannot ${verb} the job ${describe(name)}: ${Object(cause).message}`, { cause }));
    });
  });
}
