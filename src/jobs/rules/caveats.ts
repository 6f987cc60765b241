/**
 * What the receipt of a stored command must add to be true. The command line and the web page share these rules. Each
 * function takes the job's status as the command found it.
 *
 * @module
 */

import type { JobStatus } from "../status.ts";

/** How a command does less or more than its name says, or why it does it later. */
export type Caveat =
  /** The same command is stored already and has yet to be carried out, so this one adds no run. */
  | "already asked"
  /** A run is in progress. */
  | "running"
  /** A lost run is made up first. */
  | "lost run"
  | "paused"
  /** A triggered run waits, and a pause does not hold it back. */
  | "triggered"
  /** A cancel has also withdrawn a trigger whose run had not begun. */
  | "trigger withdrawn"
  /** The triggered run has begun before the cancel could withdraw it. */
  | "trigger begun"
  /** There was nothing to end: no pause for a resume, and for a cancel only the wait for another attempt. */
  | "idle";

/** Returns the caveat of a trigger, if it has one. A pause does not delay a trigger. */
export function triggerCaveat(job: JobStatus): Caveat | undefined {
  return job.isTriggered ? "already asked" : delayOf(job);
}

/** Returns the caveat of a retry, if it has one. `wasAsked` says that the firing's retry was pending already. */
export function retryCaveat(job: JobStatus, wasAsked: boolean): Caveat | undefined {
  if (job.isPaused) return "paused";
  return wasAsked ? "already asked" : delayOf(job);
}

/** Returns the caveat of a pause, if it has one. */
export function pauseCaveat({ isTriggered, last }: JobStatus): Caveat | undefined {
  if (isTriggered) return "triggered";
  return last?.outcome === "running" ? "running" : undefined;
}

function delayOf({ last, waiting, isPaused }: JobStatus): Caveat | undefined {
  if (last?.outcome === "running") return "running";
  return waiting?.outcome === "lost" && !isPaused ? "lost run" : undefined;
}
