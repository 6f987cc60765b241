/**
 * Chooses the Lease that records the jobs.
 *
 * @module
 */

import { hash } from "node:crypto";
import { checkName, type Environment, textOf } from "./environment.ts";
import { MAX_NAME_LENGTH } from "./limits.ts";

/**
 * Default Leases are named after Services. A Service's name has no dot, so a name with this suffix cannot collide with
 * the default Lease of another application.
 */
const JOBS_SUFFIX = ".jobs";

/**
 * Returns the default name of the jobs' Lease: `name` followed by `.jobs`. `name` is that of the members' main Lease or
 * of their Service. If the result would be too long, the end of `name` is replaced with a hash.
 */
export function jobsLeaseOf(name: string): string {
  if (name.length + JOBS_SUFFIX.length <= MAX_NAME_LENGTH) return `${name}${JOBS_SUFFIX}`;
  const end = `${hash("sha256", name).slice(0, 16)}${JOBS_SUFFIX}`;
  return `${name.slice(0, MAX_NAME_LENGTH - end.length)}${end}`;
}

/** Returns the name in `DEMOCRACY_JOBS_LEASE`, if any. Throws a TypeError if it is invalid. */
export function jobsLeaseIn(variables: Environment): string | undefined {
  const name = textOf(variables, "DEMOCRACY_JOBS_LEASE");
  return name === undefined ? undefined : checkName("DEMOCRACY_JOBS_LEASE", name);
}
