/**
 * The warning that PM2 would kill a member before its job has had its patience.
 *
 * @module
 */

import type { JobHost } from "../host/job_host.ts";
import { killTimeoutToWarnOf, TIMEOUTS_TO_CLOSE } from "../witness/pm2.ts";

/** One for the member's default `patience`, and two while the others need its vote. */
const TIMEOUTS_WITH_FIXED_VOTERS = 3;

/** Warns if this process runs under PM2 with too short a `kill_timeout` for a job with this `patience`. */
export function warnOfKilledJob(host: JobHost, patience: number): void {
  const timeouts = host.store === undefined ? TIMEOUTS_WITH_FIXED_VOTERS : TIMEOUTS_TO_CLOSE;
  const closing = Math.ceil(timeouts * host.settings.timeout);
  const needed = Math.ceil(patience) + closing;
  const allowed = killTimeoutToWarnOf(host.settings, needed);
  if (allowed === undefined) return;
  host.warn(
    `PM2 kills this process ${allowed} ms after it asks it to stop, but closing can take ${needed} ms while a job ` +
      `runs. A run that is killed counts as lost. Set PM2's kill_timeout (--kill-timeout) to at least ${needed}: the ` +
      `longest "patience" of this member's jobs plus ${closing}, and more if you have raised the member's "patience".`,
  );
}
