/**
 * What becomes of a firing when its run ends, or another firing begins.
 *
 * @module
 */

import { pendingRetries, runIdOf } from "../records/commands.ts";
import {
  asCancelled,
  endedIn,
  endingOf,
  type Firing,
  lastFiring,
  MOST_LOSSES,
  waitingIn,
  withEnded,
  withFiring,
  withoutEnded,
  withoutRetriable,
  withPostponed,
} from "../records/firing.ts";
import { isRunning, type JobRecord, type RunInfo, withoutRun } from "../records/record.ts";
import {
  type Attempt,
  type AttemptRules,
  excusesBlock,
  hasAttemptLeft,
  isLongBlocked,
  waitsAfterLoss,
} from "./attempts.ts";
import { hasFiredSince } from "./calendar.ts";
import type { Draft, Due, GivenUpBy, Report, Situation } from "./step.ts";

/** How a run's work has ended. `error` is the text for the record. */
export type WorkEnding =
  | { readonly kind: "succeeded" }
  /**
   * The work has thrown, or was aborted at its time limit or by a cancel. `lockLimit` is set if its last `fence` has failed
   * behind another transaction, which may or may not be the cause.
   */
  | { readonly kind: "failed"; readonly error: string; readonly thrown: unknown; readonly lockLimit?: number }
  /** Without `wasAborted`, the work has ended by itself, with an error of the fence. */
  | { readonly kind: Loss; readonly error: string; readonly wasAborted?: true }
  /**
   * Another transaction has kept the run from the fence's row, which can stay locked for `lockLimit` ms. Once the firing
   * has been blocked for longer, the run counts as "hindered".
   */
  | { readonly kind: "blocked"; readonly error: string; readonly lockLimit: number };

/** Why a run was lost while its runner lived. */
export type Loss =
  /** Its lease or its patience has ended, or the application has aborted it. */
  | "aborted"
  /** Its lease has ended because the store was away. */
  | "store away"
  /** The fence has refused it or kept it from its row, so the next run may fare no better. */
  | "hindered"
  /** The fence has dropped the firing's progress, and would refuse every later attempt too. */
  | "refused for good"
  /** Its `fence` has timed out while another transaction created the fence's table. */
  | "awaited table";

/** What has asked a run to end early. A cancel replaces a hand-over. */
export type Interruption = "hand-over" | "cancel";

/** All that a runner knows when its work has ended. */
export interface EndedRun {
  /** The run as it was claimed, with its duration. */
  readonly run: RunInfo;
  readonly attempt: Attempt;
  readonly ending: WorkEnding;
  readonly interruption: Interruption | undefined;
  /** In ms since the Unix epoch. */
  readonly now: number;
}

/** Returns the firing after a run on this member. `tests/jobs/endings_test.ts` has a row for each rule. */
export function judgeRun(ended: EndedRun, rules: AttemptRules): Firing {
  const { run: claimed, attempt, ending, interruption, now } = ended;
  const { isTriggered, tally } = attempt;
  // The claim has counted the run as lost, because a runner that crashes records nothing.
  const counted = { ...tally, losses: tally.losses + 1 };
  if (ending.kind === "succeeded") {
    return { state: "succeeded", run: { ...claimed, outcome: "succeeded" }, isTriggered, tally: counted };
  }
  const run: RunInfo = { ...claimed, outcome: ending.kind === "failed" ? "failed" : "lost", error: ending.error };
  const firing: Firing = { state: "waiting", run, isTriggered, tally: counted };
  if (interruption === "cancel") return asCancelled(firing);
  // A run that is lost during a hand-over is not the work's fault, so it uses up no attempt.
  const lost = interruption === "hand-over" ? { ...firing, tally } : firing;
  const lostAt = Math.floor(now);
  // The time stays in the record after a blocked run that counts, or the next one would begin it anew.
  const blocked = { runs: attempt.blocked?.runs ?? 0, ms: (attempt.blocked?.ms ?? 0) + claimed.duration! };
  switch (ending.kind) {
    case "failed": {
      const failed = { ...firing, tally: { ...tally, failures: tally.failures + 1 } };
      if (ending.lockLimit === undefined) return failed;
      // The cause is uncertain, so `retries` and `backoff` apply. Only the failure that would end the firing is excused.
      if (hasAttemptLeft(failed, rules) || !excusesBlock(blocked.ms, ending.lockLimit, rules)) {
        return { ...failed, blocked: attempt.blocked && blocked };
      }
      // It counts as long blocked at once, so that it holds up no firing that would have run after the failure.
      const runs = Math.max(blocked.runs + 1, MOST_LOSSES);
      return { ...firing, run: { ...run, outcome: "lost" }, lostAt, tally, blocked: { ...blocked, runs } };
    }
    case "store away":
      return { ...firing, tally: { ...tally, outages: tally.outages + 1 } };
    case "aborted":
      return lost;
    case "hindered":
      return { ...lost, lostAt };
    case "blocked":
      return excusesBlock(blocked.ms, ending.lockLimit, rules)
        ? { ...firing, lostAt, tally, blocked: { ...blocked, runs: blocked.runs + 1 } }
        : { ...lost, lostAt, blocked };
    case "refused for good":
      return { ...lost, lostAt, state: "given up" };
    case "awaited table":
      return { ...firing, lostAt, tally };
  }
}

/**
 * Returns the record with the firing whose run has just ended. One that has no attempt left is given up. One that comes as
 * given up cannot be retried, because the fence would refuse it again.
 */
export function withOutcome(record: JobRecord, firing: Firing, rules: AttemptRules): JobRecord {
  if (firing.state === "cancelled") return withEnded(record, firing);
  if (firing.state === "given up") {
    const ended = withEnded(record, firing);
    const entry = endingOf(ended, firing.run);
    return entry === undefined ? ended : withoutRetriable(ended, [entry]);
  }
  if (firing.state !== "waiting" || hasAttemptLeft(firing, rules)) return withFiring(record, firing);
  return withEnded(record, { ...firing, state: "given up" });
}

/** Returns what is reported once that record is stored. */
export function reportsOf(firing: Firing, rules: AttemptRules): Report[] {
  if (firing.state === "given up") return [{ kind: "given up", firing, by: "limit" }];
  return waitsAfterLoss(firing, rules) ? [{ kind: "second loss", firing }] : [];
}

/** A run that has no outcome was lost: to a cancel, to an outage of the store, or to a crash. */
export function endRun(stored: JobRecord, { control, rules, now, wasStoreAway }: Situation): Draft {
  if (!isRunning(stored)) return { record: stored, reports: [] };
  const lost = withoutRun(stored);
  const { state, tally } = lastFiring(stored)!;
  let firing: Firing = { ...lastFiring(lost)!, state: "waiting" };
  if (state === "cancelled" || runIdOf(firing.run) === control.cancelled) {
    firing = asCancelled(firing);
    const record = withOutcome({ ...lost, failures: stored.failures }, firing, rules);
    return { record, reports: [{ kind: "cancelled", firing }] };
  }
  if (wasStoreAway) {
    const losses = Math.max(0, tally.losses - 1);
    firing = { ...firing, tally: { ...tally, losses, outages: tally.outages + 1 } };
  } else firing = { ...firing, lostAt: Math.floor(now) };
  const record = withOutcome(lost, firing, rules);
  return { record, reports: reportsOf(lastFiring(record)!, rules) };
}

/** Ends the firings whose runner did not learn of a cancel or had higher limits, and those whose time has passed. */
export function endWaiting(draft: Draft, situation: Situation): Draft {
  for (const firing of waitingIn(draft.record)) {
    if (runIdOf(firing.run) === situation.control.cancelled) {
      const record = withEnded(draft.record, asCancelled(firing));
      draft = { record, reports: [...draft.reports, { kind: "cancelled", firing }] };
    } else if (!hasAttemptLeft(firing, situation.rules)) draft = giveUp(draft, firing, "limit");
    else if (isSuperseded(firing, situation)) draft = giveUp(draft, firing, "firing");
  }
  return draft;
}

/** A new firing ends all that wait, and a new trigger ends a triggered one. Any other is postponed. */
export function makeRoom({ cause, attempt }: Due, draft: Draft, { control, rules }: Situation): Draft {
  const isOwn = (at: number | null, isTriggered: boolean): boolean =>
    at === attempt.at && isTriggered === attempt.isTriggered;
  let kept: Firing | undefined;
  for (const firing of waitingIn(draft.record)) {
    if (cause === "firing" || (cause === "trigger" && firing.isTriggered)) draft = giveUp(draft, firing, cause);
    else if (!isOwn(firing.run.at, firing.isTriggered)) kept = firing;
  }
  const retried = pendingRetries(control, draft.record).map(({ id }) => id);
  const dropped = endedIn(draft.record).filter(({ id, at, isTriggered }, index) =>
    isOwn(at, isTriggered) || (index >= rules.retriable && !retried.includes(id))
  );
  return { record: withoutEnded(withPostponed(draft.record, kept), dropped), reports: draft.reports };
}

/** Unless all firings are made up, the retries of a scheduled one end when the next is due, even if that is skipped. */
function isSuperseded(firing: Firing, { calendar, control }: Situation): boolean {
  const { run, isTriggered } = firing;
  if (calendar === undefined || calendar.timetable.catchUp === "all" || control.isPaused) return false;
  return (run.outcome === "failed" || isLongBlocked(firing)) && !isTriggered && hasFiredSince(calendar, run.startedAt);
}

function giveUp({ record, reports }: Draft, firing: Firing, by: GivenUpBy): Draft {
  return {
    record: withEnded(record, { ...firing, state: "given up" }),
    reports: [...reports, { kind: "given up", firing, by }],
  };
}
