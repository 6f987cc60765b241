/**
 * Weakened rules of the jobs, which the seeds with jobs find.
 *
 * @module
 */

import type { Check } from "../../support/simulate/checkers/failure.ts";
import type { Mutant } from "./mutant.ts";

/** Only a failure of `check` counts as finding the bug. */
export const JOBS: readonly (Mutant & { readonly check: Check })[] = [
  {
    bug: "a member without the lead takes over a run that has no lease in the record",
    changes: [{ of: "takeoverAfter", instead: "(real, record, isLeader) => real(record, isLeader || !record?.lease)" }],
    check: "overlap",
    first: [5_000_004],
  },
  {
    bug: "the election's winner ignores a lease in the record",
    changes: [{ of: "takeoverAfter", instead: "(real, record, isLeader) => isLeader ? 0 : real(record, isLeader)" }],
    check: "overlap",
    first: [5_000_003],
  },
  {
    bug: "a lease in the record is taken over after half of its time",
    changes: [{ of: "takeoverAfter", instead: "(real, ...args) => 0.5 * real(...args)" }],
    check: "overlap",
    first: [5_000_005],
  },
  {
    bug: "a runner writes over the run of the member that took over from it",
    changes: [{ of: "JobStore.amend", without: ["isOwn", "isBehind"] }],
    check: "repeat",
    first: [5_000_063],
  },
  {
    bug: "a token is not compared with the last one in the record",
    changes: [{ of: "tokenAfter", instead: "(real, last, runner, wanted) => wanted" }],
    check: "token",
    first: [5_000_033],
  },
  {
    bug: "a member with fencing claims a job without the lead",
    changes: [{ of: "Turns.#untilBypass", without: ["mayBypass", "Infinity"] }],
    check: "token",
    first: [5_000_008],
  },
  {
    bug: "a lost firing runs again although rerun is false",
    changes: [{ of: "Scheduler.#attemptAfter", without: ["rerun", "outcome"] }],
    check: "repeat",
    first: [5_000_003],
  },
  {
    bug: "a member forgets its finished runs when the store does",
    changes: [{ of: "isBehind", instead: "() => false" }],
    check: "repeat",
    first: [5_000_117],
  },
  {
    bug: "work that returns after its signal has aborted counts as a success",
    changes: [{ of: "Run.#work", swap: ["aborted", "missing"] }],
    check: "unfinished",
    first: [5_000_007],
  },
  {
    bug: "firings are skipped without a warning",
    changes: [{ of: "reportSkip", instead: "() => {}" }],
    check: "silence",
    first: [5_000_002],
  },
];
