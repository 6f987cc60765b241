/**
 * Warns if PM2 would kill a member before it has closed.
 *
 * @module
 */

import { env } from "node:process";
import { timeToClose } from "../base/hand_over_times.ts";
import { DEFAULTS } from "../base/limits.ts";
import { isGranted } from "../base/permission.ts";
import type { Attachment } from "../contracts/attachment.ts";

/** PM2's default `kill_timeout` in ms. See https://pm2.keymetrics.io/docs/usage/signals-clean-restart/ */
const PM2_KILL_TIMEOUT = 1600;

// Marks the settings of a member that has been warned. It is in the global symbol registry, because the npm package has
// a copy of this module in each entry point.
const WARNED = Symbol.for("@polis/democracy/warned-of-pm2");

/**
 * Returns PM2's `kill_timeout` in ms if it is less than `needed`, and otherwise undefined. It returns a number only
 * once for each member, which `settings` identifies, so that the member warns only once. PM2 passes its configuration
 * to the process as environment variables.
 */
export function killTimeoutToWarnOf(settings: object, needed: number): number | undefined {
  const mayRead = (variable: string): boolean => isGranted({ name: "env", variable });
  if (!["pm_id", "kill_timeout", "PM2_KILL_TIMEOUT"].every(mayRead) || env.pm_id === undefined) return undefined;
  const allowed = Number(env.kill_timeout) || Number(env.PM2_KILL_TIMEOUT) || PM2_KILL_TIMEOUT;
  if (allowed >= needed || WARNED in settings) return undefined;
  Object.defineProperty(settings, WARNED, { value: true });
  return allowed;
}

/**
 * Warns if this process runs under PM2 with too short a `kill_timeout`. The warning covers jobs too, so a member that
 * starts jobs later is not warned again.
 */
export function warnOfKillTimeout({ settings = {}, timeout, warn }: Attachment): void {
  const needed = timeToClose({ timeout }, "witness");
  const withJobs = timeToClose({ timeout, jobPatience: DEFAULTS.jobPatience }, "witness");
  const allowed = killTimeoutToWarnOf(settings, needed);
  if (allowed === undefined) return;
  warn(
    `PM2 kills this process ${allowed} ms after it asks it to stop, but closing can take ${needed} ms, so its ` +
      `successors may wait for one "outage". Set PM2's kill_timeout (--kill-timeout) to at least ${needed}, or to ` +
      `${withJobs} if this member runs jobs, and more if you have raised "patience".`,
  );
}
