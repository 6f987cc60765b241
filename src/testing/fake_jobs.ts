/**
 * What differs for the jobs of a fake.
 *
 * @module
 */

import type { Clock } from "../base/clock.ts";
import type { JobHost } from "../host/job_host.ts";
import { MemoryWitness } from "./memory_witness.ts";

/** Returns the parts that replace those of a real host. */
export function fakeJobs({ enter, log, patience }: JobHost, clock: Clock): Partial<JobHost> {
  return {
    isFake: true,
    clock,
    store: new MemoryWitness(clock),
    // A test may let years pass. Its leases last until it ends them, and each `advance` reads the commands.
    waits: { failureDelay: () => 0, pollDelay: () => Infinity },
    // A fake stands in for a member that is configured elsewhere.
    isUnnamed: false,
    mayBypass: () => false,
    isBesideListed: () => false,
    // Its hand-overs take real time.
    enter: (election, runs, target) =>
      enter(election, { ...runs, patience: Math.min(runs.patience, patience) }, target),
    publish(): void {},
    subscribe(): void {},
    log(level, event, ...rest): void {
      // Only the test can have ended a lease.
      if (level !== "warn" || event !== "run-aborted") log(level, event, ...rest);
    },
  };
}
