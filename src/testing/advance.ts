/**
 * The arguments of `advance`, for the fake and for the network in memory.
 *
 * @module
 */

import { Checks } from "../base/checks.ts";
import { checkRange } from "./ranges.ts";

/** Ten years, in ms. More is probably a date that was given as a span. */
const LONGEST_ADVANCE = 3653 * 86_400_000;

/** Options for `advance`. */
export interface AdvanceOptions {
  /**
   * Stops the clock while a job's work runs, until it ends or its signal aborts. Set it for work that does real I/O.
   * Work that waits for virtual time, such as its `timeLimit`, would then never end.
   *
   * @default false
   */
  readonly awaitJobs?: boolean;
}

/** Throws if an argument is invalid. */
export function checkAdvance(ms: number, options: AdvanceOptions): void {
  const checks = new Checks("advance");
  checkRange("ms", ms, 0, LONGEST_ADVANCE);
  checks.object("options", options);
  checks.known(options, ["awaitJobs"]);
  checks.boolean("awaitJobs", options.awaitJobs ?? false);
}
