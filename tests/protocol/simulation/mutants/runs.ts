/**
 * Bugs that let a command of `exec`, or a job's run, outlast its lease.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const RUNS: readonly Mutant[] = [
  {
    bug: "the guard counts a lease from its arrival",
    changes: [{ of: "Guard.#renew", under: "cli", swap: ["at + remaining", "performance.now() + remaining"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "the guard counts a lease from its arrival on the wall clock",
    changes: [{ of: "Guard.#renew", under: "cli", swap: ["wall + remaining", "Date.now() + remaining"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "a command goes on under another token",
    changes: [{ of: "Guard.#renew", under: "cli", without: ["#token", "#kill"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "a command starts without the time to stop it",
    changes: [{ of: "Guard.#start", under: "cli", without: ["#left"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "a command starts without a token",
    changes: [{ of: "Guard.#start", under: "cli", swap: ["token === 0", "false"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "a command is not killed before its lease ends",
    changes: [{ of: "Guard.#watch", under: "cli", swap: ["left <= 0", "false"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "the guard leaves no margin",
    changes: [{ of: "Guard.#watch", under: "cli", swap: ["this.#left() - margin", "this.#left()"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "a command gets no SIGTERM while its lease runs out",
    changes: [{ of: "Guard.#watch", under: "cli", without: ["#terminate"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "a renewal saves a command that has got SIGTERM",
    changes: [{ of: "Guard.#watch", under: "cli", swap: ["performance.now() >= this.#killAt", "false"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "a command goes on after its member's death",
    changes: [{ of: "Guard.#abandon", under: "cli", without: ["#terminate"] }],
    byTests: "tests/cli/exec/guard/guard_test.ts",
  },
  {
    bug: "the guard goes by the later of its deadlines",
    changes: [{ of: "leftOf", under: "cli", swap: ["min", "max"] }],
    byTests: "tests/cli/exec/shared/timing_test.ts",
  },
  {
    bug: "the election's winner ignores how long it has to wait",
    changes: [{ of: "takeoverAfter", swap: ["lease.leaderWaits ?? lease.duration", "0"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "any member takes over after the wait of the election's winner",
    changes: [{
      of: "takeoverAfter",
      instead: "(real, record, isLeader) => real(record, isLeader || record?.lease !== undefined)",
    }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a claim's lease counts from its answer",
    changes: [{ of: "RunLease.claim", swap: ["{ sentAt, ms }", "{ sentAt: this.#moment(), ms }"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a renewal counts from its answer",
    changes: [{ of: "RunLease.#write", swap: ["{ sentAt, ms }", "{ sentAt: this.#moment(), ms }"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run begins although its claim was answered late",
    changes: [{ of: "RunLease.claim", without: ["#leftOfLease"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run counts on the record's lease without drift",
    changes: [{ of: "RunLease.#leftOfLease", swap: ["leaseLength(ms, this.#job.host.settings.drift)", "ms"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run counts on a lead although any member may take it over",
    changes: [{ of: "RunLease.#leftOfLead", swap: ["this.#needsWinner", "true"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run counts on a lead that began after its leases had ended",
    changes: [{ of: "RunLease.#leftOfElection", swap: ["handle.token === this.#lead", "true"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run counts on its lead while a write that ends that is unanswered",
    changes: [{ of: "RunLease.#write", swap: ["this.#needsWinner &&= needsWinner(lease)", "0"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run counts on the record's lease while a write that removes it is unanswered",
    changes: [{ of: "RunLease.#write", swap: ["this.#lease = undefined", "0"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run goes on after another member has taken it over",
    changes: [{ of: "RunLease.#write", without: ["expire"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a write removes a lease that was promised to the work",
    changes: [{ of: "RunLease.#nextLease", without: ["#promisedUntil"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a renewal may be shorter than the lease before",
    changes: [{ of: "RunLease.#duration", swap: ["this.#lease?.ms ?? 0", "0"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run goes on without a lease",
    changes: [{ of: "RunLease.review", without: ["#lapse"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "an exit leaves a shorter lease than the run had",
    changes: [{ of: "RunLease.lastLease", swap: ["this.#lease?.ms ?? 0", "0"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "any member may take over a run that counts on its lead",
    changes: [{ of: "RunLease.#nextLease", swap: ["NO_END", "ms"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run counts on a lease that its write has removed",
    changes: [{ of: "RunLease.#write", swap: ["lease && { sentAt, ms }", "{ sentAt, ms }"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a lead counts before the record reserves the run for a winner",
    changes: [{
      of: "RunLease.#write",
      swap: ["this.#needsWinner &&= needsWinner(lease)", "this.#needsWinner = needsWinner(lease)"],
    }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a run adopts a new lead without a lease in the record",
    changes: [{ of: "RunLease.review", swap: ["this.#leftOfLease() > 0", "true"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
  {
    bug: "a lease in the record outlasts a suspend",
    changes: [{ of: "RunLease.#moment", swap: ["clock.wall()", "0"] }],
    byTests: "tests/jobs/run_lease_test.ts",
  },
];
