/**
 * Keeps a schedule's status true after an operator's retry or cancel. Times are in ms since the Unix epoch.
 *
 * @module
 */

import { type Control, pendingTrigger } from "../records/commands.ts";
import { endedIn, lastRunOf, waitingIn } from "../records/firing.ts";
import { isRunning, type JobRecord } from "../records/record.ts";
import type { JobStatus } from "../status.ts";
import type { Firings } from "./firings.ts";
import { hasUnlistedAfter, isListed } from "./undone.ts";

/** By default, every member has read a command after this many ms. */
const COMMAND_TRAVEL = 35_000;

/** Returns the status's `latestEnding`. */
export function latestEnding(
  record: JobRecord | undefined,
  control: Control,
  firings: Firings,
): JobStatus["latestEnding"] {
  if (!record?.last) return undefined;
  const { last, failures } = record;
  const waiting = waitingIn(record).map(({ run: { at, startedAt } }) => ({ at: at!, startedAt, isCancelled: false }));
  const unsuccessful = [...endedIn(record), ...waiting];
  const [latest] = unsuccessful.sort((one, other) => other.at - one.at);
  if (latest === undefined) return undefined;
  const isOlderRetry = last.attempt > 1 && last.at! < latest.at;
  if (isOlderRetry && !latest.isCancelled && !hasSuccessAfter(latest.at, record, control, firings)) return "failed";
  const [previous] = unsuccessful.sort((one, other) => other.startedAt - one.startedAt);
  return isRunning(record) && failures > 0 && previous!.isCancelled ? "cancelled" : undefined;
}

function hasSuccessAfter(at: number, record: JobRecord, control: Control, firings: Firings): boolean {
  // A retry of a triggered firing overwrites the record's `trigger`, so the commands are asked too.
  const triggers = [record.trigger, pendingTrigger(control, record) === undefined ? control.lastTrigger : undefined];
  return triggers.some((trigger = 0) => trigger > at && !isListed(record, trigger, true)) ||
    hasUnlistedAfter(at, record, control, firings);
}

/**
 * Returns the time up to which no firing counts as overdue, because the last run was cancelled. The operator has dealt
 * with what held those firings up, and the members need a while to learn of a cancel between two attempts.
 */
export function excusedUntil(record: JobRecord | undefined, { serial = 0 }: Control, now: number): number {
  if (!record?.last?.isCancelled || isRunning(record)) return 0;
  const { startedAt, duration, lostAt } = lastRunOf(record)!;
  return now - serial < COMMAND_TRAVEL ? now : lostAt ?? startedAt + (duration ?? 0);
}
