/**
 * When this member may take the step that `nextStep` has found due: now, or after a wait with a reason.
 *
 * | Reason           | The member waits until                                                                 |
 * | ---------------- | -------------------------------------------------------------------------------------- |
 * | `lease`          | The lease of the run in the record has ended, by the rule in `takeover.ts`             |
 * | `runner`         | The last runner, which may be alive, has had time to record what it knows              |
 * | `standing aside` | The others have had time to act, because this member has an obstacle to running the job |
 * | `leader`         | The job's leader has had time to act, or the members have had time to elect one        |
 * | `listed`         | The members that the platform lists have had time to act, because this one is unlisted |
 *
 * Only the first wait keeps two runs apart. The others choose a good runner, and spare the store swaps that would fail.
 *
 * @module
 */

import { isRunning } from "../records/record.ts";
import type { Version } from "../records/store.ts";
import { takeoverAfter } from "./takeover.ts";

/** How long a member waits for a leader of the job before it goes on without one, in ms. */
const TIME_TO_ELECT = 2000;
/** How long a leader can leave a run unclaimed before any other member claims it, in ms. */
const TIME_TO_CLAIM = 4000;
/**
 * How many ms longer a member that the platform does not list waits before it runs a job without the lead. It exceeds
 * `LEADERS_HEAD_START` in `runs/turns.ts`, so that listed followers wake first.
 */
const LISTED_GO_FIRST = 3000;
/**
 * The ms that a live runner gets to withdraw a claim or record an outcome. It exceeds the longest pause between two
 * tries of a call to the store.
 */
const TIME_TO_RECORD = 5000;

/** What one member knows when a step is due. Moments are in monotonic ms, and durations in ms. */
export interface TurnFacts {
  /** The id of this member. */
  readonly id: string;
  readonly now: number;
  /** The version of the record that the step would replace. */
  readonly base: Version;
  /** How long this member had known `base` at the moment when it checked its `role`. */
  readonly age: number;
  /** How long the step has been due. Infinity for a step that begins no run. */
  readonly lateBy: number;
  /** Whether a run that has lost its runner is repeated. */
  readonly rerun: boolean;
  /** Whether the runner that the record names is a live member of the cluster. */
  readonly isRunnerAlive: boolean;
  /** When a call of this job to the store last failed. */
  readonly storeFailedAt: number | undefined;
  /** How long this member lets the others go first. Undefined unless it has an obstacle to running the job. */
  readonly yieldTime: number | undefined;
  /** This member holds the job's lead, may act only with the lead, or may bypass the election. */
  readonly role: "leader" | "needs lead" | Bypass;
}

/** The facts of a member that does not lead the job, but may run it all the same under a lease in the record. */
export interface Bypass {
  /** How long the leader has had reason to take the step. Undefined if the member cannot tell. */
  readonly dueFor: number | undefined;
  /** How long the member has known no leader of the job. Undefined if it knows one. */
  readonly vacantFor: number | undefined;
  /** How long a new leader waits before it acts: the option `settle`. */
  readonly settle: number;
  /** How much longer than usual this job waits for a leader. */
  readonly leaderGrace: number;
  /** Whether the platform does not list this member, and a member that it lists is alive. */
  readonly isBesideListed: boolean;
}

/**
 * When the waits for the runner and for the listed members began. The caller keeps this between calls of `nextTurn`.
 */
export interface WaitStarts {
  /** The wait for the runner after a failure of the store. */
  readonly runner?: WaitStart;
  /** The wait for the listed members. */
  readonly listed?: WaitStart;
}

/** A wait to replace `base` began at the monotonic time `since`. */
interface WaitStart {
  readonly base: Version;
  readonly since: number;
}

/**
 * The member may not take the step for `ms`, unless the facts change. If only such a change helps, `ms` is Infinity.
 */
export interface TurnWait {
  readonly reason: "lease" | "runner" | "standing aside" | "leader" | "listed";
  readonly ms: number;
  /** To be passed to the next call of `nextTurn`. */
  readonly starts: WaitStarts;
}

/** Returns "now" if this member may take the step, and otherwise the longest of its waits. */
export function nextTurn(facts: TurnFacts, before: WaitStarts): "now" | TurnWait {
  const { base, age, role } = facts;
  const lease = takeoverAfter(base.record, role === "leader") - age;
  const starts = lease > 0 ? before : withRunnerWait(facts, before);
  const runner = lease > 0 ? 0 : untilRunnerHadTime(facts, starts);
  const aside = untilOthersHadTime(facts);
  const leader = untilLeaderHadTime(facts);
  const ms = Math.max(lease, runner, aside, leader);
  if (ms <= 0) return waitForListed(facts, starts) ?? "now";
  const reason = ms === lease ? "lease" : ms === runner ? "runner" : ms === aside ? "standing aside" : "leader";
  return { reason, ms, starts };
}

/**
 * Begins the wait for the last runner if the store has just failed. A live runner may have lost the lead only because
 * of that outage. It needs the store to record that it has finished or never began, so its time counts from the store's
 * return. It gets that time once for each version of the record, or a store that keeps failing would prevent any
 * takeover.
 */
function withRunnerWait({ base, now, storeFailedAt = -Infinity }: TurnFacts, starts: WaitStarts): WaitStarts {
  const begins = isRunning(base.record) && now - storeFailedAt < TIME_TO_RECORD && starts.runner?.base !== base;
  return begins ? { runner: { base, since: now }, listed: starts.listed } : starts;
}

/**
 * Apart from a failure of the store, the last runner gets time in two cases. If another member has restored the record,
 * the runner may remember a later run. If a lost run is not repeated, a takeover would give up a firing that a live
 * runner may be about to withdraw or to record.
 */
function untilRunnerHadTime({ id, base, now, rerun, isRunnerAlive }: TurnFacts, { runner }: WaitStarts): number {
  if (runner?.base === base) return runner.since + TIME_TO_RECORD - now;
  const { record, seenAt } = base;
  const mayKnowMore = record?.isRestored ? record.last?.runner !== id : isRunning(record) && !rerun && isRunnerAlive;
  return mayKnowMore ? seenAt + TIME_TO_RECORD - now : 0;
}

/**
 * Returns the ms for which a member with an obstacle, such as a run that failed there, still lets the others go first.
 * A leader waits too, because members that it cannot reach may be free of obstacles.
 */
function untilOthersHadTime({ age, lateBy, yieldTime }: TurnFacts): number {
  return yieldTime === undefined ? 0 : yieldTime - Math.min(age, lateBy);
}

/**
 * A member acts without the lead once the job has had no leader for a while, or its leader has left the step undone.
 */
function untilLeaderHadTime({ base: { record, seenAt, readAt }, now, role }: TurnFacts): number {
  if (role === "leader") return 0;
  if (role === "needs lead") return Infinity;
  const { dueFor, vacantFor = -Infinity, settle, leaderGrace } = role;
  // The run is known to be unclaimed only up to this member's last read. A missing or restored record does not show
  // that the run is unclaimed, because the store may have lost the leader's claim.
  const isUnclear = dueFor === undefined || record === undefined || record.isRestored;
  const unclaimedFor = isUnclear ? 0 : readAt - Math.max(seenAt, now - dueFor);
  return unclaimedFor >= TIME_TO_CLAIM + settle + leaderGrace ? 0 : TIME_TO_ELECT + leaderGrace - vacantFor;
}

/**
 * Makes a member that the platform does not list wait for those that it lists. This wait begins after all others,
 * because those hold up the listed members too. It is skipped if this member had the last run, since the listed members
 * may not have declared the job.
 */
function waitForListed({ id, base, now, role }: TurnFacts, starts: WaitStarts): TurnWait | undefined {
  if (typeof role === "string" || !role.isBesideListed || base.record?.last?.runner === id) return undefined;
  const hasBegun = starts.listed !== undefined && starts.listed.base.text === base.text;
  const listed = hasBegun ? starts.listed : { base, since: now };
  const ms = listed.since + LISTED_GO_FIRST - now;
  return ms > 0 ? { reason: "listed", ms, starts: { runner: starts.runner, listed } } : undefined;
}
