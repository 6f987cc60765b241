/**
 * Weakened rules of the jobs.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const JOBS: readonly Mutant[] = [
  {
    bug: "a member without the lead takes over a run that has no lease in the record",
    changes: [{ of: "takeoverAfter", instead: "(real, record, isLeader) => real(record, isLeader || !record?.lease)" }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "the election's winner ignores a lease in the record",
    changes: [{ of: "takeoverAfter", instead: "(real, record, isLeader) => isLeader ? 0 : real(record, isLeader)" }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a lease in the record is taken over after half of its time",
    changes: [{ of: "takeoverAfter", instead: "(real, ...args) => 0.5 * real(...args)" }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a runner writes over the run of the member that took over from it",
    changes: [{ of: "RecordStore.amend", without: ["isOwn", "isBehind"] }],
    byTests: "tests/jobs/obstacles_slow_test.ts",
  },
  {
    bug: "a token is not compared with the last one in the record",
    changes: [{ of: "tokenAfter", instead: "(real, last, runner, wanted) => wanted" }],
    byTests: "tests/jobs/run_lease_slow_test.ts",
  },
  {
    bug: "a member that is ineligible or has fencing claims a job without the lead",
    changes: [{ of: "Turns.#roleWithoutLead", without: ["mayBypass"] }],
    byTests: "tests/jobs/obstacles_slow_test.ts",
  },
  {
    bug: "a lost firing runs again although rerun is false",
    changes: [{ of: "hasAttemptLeft", instead: "(real, firing, rules) => real(firing, { ...rules, rerun: true })" }],
    byTests: "tests/jobs/schedule_test.ts",
  },
  {
    bug: "a member forgets its finished runs when the store does",
    changes: [{ of: "isBehind", instead: "() => false" }],
    byTests: "tests/jobs/store_faults_slow_test.ts",
  },
  {
    bug: "work that returns after its signal has aborted counts as a success",
    changes: [{ of: "Run.#work", swap: ["aborted", "missing"] }],
    byTests: "tests/jobs/run_once_test.ts",
  },
  {
    bug: "firings are skipped without a warning",
    changes: [{ of: "reportSkip", instead: "() => {}" }],
    byTests: "tests/jobs/missed_slow_test.ts",
  },
  {
    bug: "a run that finds the fence's row locked counts as a crash at once",
    changes: [{ of: "excusesBlock", instead: "() => false" }],
    byTests: "tests/jobs/blocked_test.ts",
  },
  {
    bug: "a blocked firing holds up later ones for as long as the row is locked",
    changes: [{ of: "isLongBlocked", instead: "() => false" }],
    byTests: "tests/jobs/blocked_test.ts",
  },
  {
    bug: "a cancel does not mark its run in the record",
    changes: [{
      of: "withCancel",
      instead: "(real, record, run) => run.outcome === 'running' ? record : real(record, run)",
    }],
    byTests: "tests/jobs/cancel_race_test.ts",
  },
  {
    bug: "a runner writes over the mark of a cancel",
    changes: [{ of: "keepingCancel", instead: "(real, stored, record) => record" }],
    byTests: "tests/jobs/cancel_race_test.ts",
  },
  {
    bug: "a cancel is accepted although another attempt has begun",
    changes: [{ of: "showsRun", instead: "() => true" }],
    byTests: "tests/jobs/cancel_race_test.ts",
  },
  {
    bug: "a firing that an unanswered write gives up is not reported",
    changes: [{ of: "showsGivenUp", instead: "() => false" }],
    byTests: "tests/jobs/given_up_test.ts",
  },
  // These show that the checks see what happens in a seed.
  {
    bug: "any run is taken over at once",
    changes: [{ of: "takeoverAfter", instead: "() => 0" }],
    search: { only: "jobs", check: "overlap" },
  },
  {
    bug: "no run is ever taken over",
    changes: [{ of: "takeoverAfter", instead: "(real, record) => isRunning(record) ? Infinity : 0" }],
    search: { only: "jobs", check: "liveness" },
  },
  {
    bug: "a pause covers all earlier firings",
    changes: [{ of: "pausesIn", instead: "(real, control) => real({ ...control, pausedAt: 0 })" }],
    search: { only: "jobs", check: "silence" },
  },
  {
    bug: "a trigger ends a retry",
    changes: [{ of: "withPostponed", instead: "(real, record) => real(record, undefined)" }],
    search: { only: "jobs", check: "silence" },
  },
  {
    bug: "a lost run gives its firing up, with a warning",
    changes: [{ of: "hasAttemptLeft", instead: "(real, firing, rules) => real(firing, { ...rules, rerun: false })" }],
    search: { only: "jobs", check: "undone" },
  },
  {
    bug: "a firing is given up without a warning",
    changes: [{ of: "reportGivenUp", instead: "() => {}" }],
    search: { only: "jobs", check: "silence" },
  },
  {
    bug: "a retry is accepted, and never carried out",
    changes: [{ of: "pendingRetries", instead: "() => []" }],
    search: { only: "jobs", check: "undone" },
  },
  {
    bug: "a retry is carried out again and again",
    changes: [{ of: "withoutEnded", instead: "(real, record) => record" }],
    search: { only: "jobs", check: "repeat" },
  },
  {
    bug: "a retried trigger runs as a scheduled firing",
    changes: [{ of: "retryOf", instead: "(real, firing) => real({ ...firing, isTriggered: false })" }],
    search: { only: "jobs", check: "repeat" },
  },
  {
    bug: "a run succeeds without its work",
    changes: [{ of: "Run.#work", without: ["#limit", "work"] }],
    search: { only: "jobs", check: "unfinished" },
  },
];
