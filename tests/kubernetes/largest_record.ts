/**
 * The worst case for the size of the jobs' Lease.
 *
 * @module
 */

import { BOUNDS } from "../../src/base/limits.ts";
import { formatJob, recordedError } from "../../src/jobs/records/record.ts";

/** Returns a job's record with every field at its limit. `mark` tells one from another. */
export function largestRecord(mark: string): string {
  const most = Number.MAX_SAFE_INTEGER;
  return formatJob({
    plan: { pattern: "1".repeat(BOUNDS.maxPatternBytes), timezone: "America/Argentina/ComodRivadavia", since: most },
    last: {
      at: most,
      startedAt: most,
      duration: most,
      attempt: 3,
      token: most,
      outcome: "succeeded",
      // JSON doubles a quote.
      runner: '"'.repeat(BOUNDS.maxNameBytes),
      error: recordedError(mark.padEnd(10_000, "x")),
    },
    failures: most,
    lease: { duration: most, renewals: most },
  });
}
