/**
 * Warnings about how a member that runs jobs is set up, and a filter for repeated ones.
 *
 * @module
 */

import { DEFAULTS } from "../base/limits.ts";
import type { JobHost } from "../host/job_host.ts";
import { OF_ONE_SERVICE } from "../host/seams.ts";
import type { Witness } from "../host/witness.ts";
import { jobKey } from "./records/record.ts";
import { killTimeoutToWarnOf, TIMEOUTS_TO_CLOSE } from "../witness/pm2.ts";

const SHARED_KEYS =
  `This member has no "cluster", so its jobs are recorded under "${jobKey(DEFAULTS.cluster)}", like ` +
  "those of any other service without one. If two such services use one store, a job that has run in one is skipped in " +
  'the other. Give each service its own "cluster". Stop all its members once for that, because the new name is another ' +
  "cluster, in which finished jobs run again. To keep the records and end this warning, one service for each store " +
  `can set "cluster" to "${DEFAULTS.cluster}".`;

const warned = new WeakSet<JobHost>();

/** Warns once for each member. Other keys would be no remedy: an upgrade would then run finished jobs again. */
export function warnOfSharedKeys(host: JobHost, store: Witness): void {
  if (!host.isUnnamed || OF_ONE_SERVICE in Object(store) || warned.has(host)) return;
  warned.add(host);
  host.warn(SHARED_KEYS);
}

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

/** Passes each warning on, unless it equals the one before. */
export class DistinctWarnings {
  readonly #log: (text: string) => void;
  #last: string | undefined;

  constructor(log: (text: string) => void) {
    this.#log = log;
  }

  warn(text: string): void {
    if (this.allows(text)) this.#log(text);
  }

  /** Whether to give this warning in another way. If so, it counts as given. */
  allows(text: string): boolean {
    const isNew = text !== this.#last;
    this.#last = text;
    return isNew;
  }

  /** Allows the last warning again, because its problem has ended. */
  reset(): void {
    this.#last = undefined;
  }
}
