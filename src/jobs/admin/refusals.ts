/**
 * Finds the firing that an operator means, or says why the command is refused.
 *
 * @module
 */

import { describe, JobError } from "../../base/errors.ts";
import type { Control } from "../records/commands.ts";
import {
  asCancelled,
  endedIn,
  endingOf,
  type Firing,
  isIdAt,
  offeredIn,
  type Retriable,
  retriableIn,
  unfinishedIn,
  waitingIn,
} from "../records/firing.ts";
import { timeText } from "../records/time_text.ts";
import { isTime } from "../records/format.ts";
import { isRunning, isSameRun, type JobRecord, type RunInfo } from "../records/record.ts";

/** The failure of a method of `JobAdmin`. The command line turns its reason into an exit code. */
export class AdminError extends JobError {
  readonly reason: "unknown" | "refused" | "unreadable" | "store";
  override readonly mayBeStored: boolean;

  constructor(reason: AdminError["reason"], message: string, options?: ErrorOptions & { mayBeStored?: boolean }) {
    super(message, options);
    this.reason = reason;
    this.mayBeStored = options?.mayBeStored ?? false;
  }
}

/**
 * Returns the firing to cancel: the running one, or else one that waits for another attempt. `chosen` is the result of
 * an earlier try whose swap met a conflict. The same firing must then be found again.
 */
export function firingToCancel(
  record: JobRecord | undefined,
  meant: { readonly startedAt: number } | undefined,
  chosen: Firing | undefined,
): Firing {
  // The earlier try's swap may have cancelled the firing although its answer was lost.
  const hasEnded = retriableIn(record).some(({ at, attempt }) =>
    at === chosen?.run.at && attempt === chosen.run.attempt
  );
  if (hasEnded) return asCancelled(chosen!);
  const unfinished = unfinishedIn(record);
  if (unfinished.length === 0) throw new AdminError("refused", "it is not running, and waits for no further attempt");
  const firing = unfinished.find(({ run }) =>
    run.startedAt === (meant ?? run).startedAt && run.at === (chosen?.run ?? run).at
  );
  if (firing === undefined) throw replacedRun();
  // A waiting firing cannot be cancelled while another one runs, because that runner's next write would bring it back.
  if (firing.state === "waiting" && isRunning(record)) {
    throw new AdminError("refused", "another of its firings is running. Cancel that one first, or wait for its end");
  }
  return firing;
}

/**
 * Whether a run is still the latest of its firing. If not, another attempt has followed, or its claim was withdrawn.
 */
export function showsRun(record: JobRecord | undefined, run: RunInfo): boolean {
  return isSameRun(record?.last ?? null, run) || waitingIn(record).some((firing) => isSameRun(firing.run, run)) ||
    endingOf(record, run) !== undefined;
}

/** Returns the refusal to cancel a run that another has followed. */
export function replacedRun(options?: { readonly mayBeStored: boolean }): AdminError {
  return new AdminError("refused", "the job's latest run is another one", options);
}

/**
 * Returns the firing to retry: that of the time `at`, or else the latest. If a scheduled and a triggered firing share
 * the time, it prefers the one that has no retry yet.
 */
export function firingToRetry(
  record: JobRecord | undefined,
  at: number | undefined,
  { retries }: Control,
  room: number,
): Retriable {
  const all = offeredIn(record, room, retries);
  const unfinished = unfinishedIn(record);
  const matches = all.filter((firing) => firing.at === (at ?? all[0]!.at));
  const firing = matches.find(({ id }) => !retries?.includes(id)) ?? matches[0];
  // If a retry without `at` is given again while the first one runs, it is refused instead of retrying an older firing.
  const retried = at === undefined
    ? unfinished.find(({ run }) => retries?.some((id) => isIdAt(id, run.at)))
    : undefined;
  if (firing !== undefined && retried === undefined) return firing;
  const busy = retried ?? unfinished.find(({ run }) => run.at === (at ?? run.at));
  if (busy !== undefined) {
    const state = busy.state === "waiting"
      ? "waits for another attempt. To run it now, cancel it first"
      : "is still running";
    throw new AdminError("refused", `its firing of ${timeText(busy.run.at!)} ${state}`);
  }
  const refused = endedIn(record).find((each) => each.isRefused && each.at === (at ?? each.at));
  if (refused !== undefined) {
    throw new AdminError(
      "refused",
      `the fence no longer keeps the progress of its firing of ${
        timeText(refused.at)
      }. Check the data, and finish the work by hand`,
    );
  }
  const which = at === undefined ? "no firing" : `no firing of ${timeText(at)}`;
  const others = all.length === 0 ? "" : `. These are: ${all.map((each) => timeText(each.at)).join(", ")}`;
  throw new AdminError("refused", `${which} is recorded as given up or cancelled${others}`);
}

/** Returns the start of the last run of each firing that the record lists as given up. Throws if it lists none. */
export function startsToDismiss(record: JobRecord | undefined): number[] {
  const givenUp = endedIn(record).filter(({ isCancelled }) => !isCancelled);
  if (givenUp.length === 0) throw new AdminError("refused", "none of its firings is recorded as given up");
  return givenUp.map(({ startedAt }) => startedAt);
}

/**
 * Checks a record that was read after a retry was stored. Throws if it lists `room` or more later firings as ended,
 * because a member that had not yet read the retry may then drop the retried firing from the record.
 */
export function checkRetryIsKept(record: JobRecord | undefined, { at }: Retriable, room: number): void {
  if (record?.last?.at === at || endedIn(record).filter((other) => other.at > at).length < room) return;
  throw new AdminError(
    "refused",
    `later firings have just taken the place of its firing of ${
      timeText(at)
    }, which may not run. Check the job's history`,
    { mayBeStored: true },
  );
}

/**
 * Returns the option `at` of a retry in ms. Malformed options throw, or a typo would silently retry the latest firing.
 */
export function timeIn(options: unknown): number | undefined {
  const tagOf = (value: unknown): string => Object.prototype.toString.call(value);
  const { at } = Object(options);
  if (tagOf(options) !== "[object Object]" || (at === undefined && Object.keys(options!).some((key) => key !== "at"))) {
    throw new AdminError("refused", `the options must be an object with "at", got ${describe(options)}`);
  }
  const ms = tagOf(at) === "[object Date]" ? at.getTime() : at;
  if (ms === undefined || isTime(ms)) return ms;
  throw new AdminError("refused", `"at" must be a valid Date, or ms since the Unix epoch, got ${describe(at)}`);
}
