/**
 * What `nextStep` is told, and what it answers.
 *
 * @module
 */

import type { Control, Span } from "../records/commands.ts";
import type { Firing } from "../records/firing.ts";
import type { JobRecord } from "../records/record.ts";
import type { Attempt, AttemptRules } from "./attempts.ts";
import type { Calendar } from "./calendar.ts";
import type { Dropped } from "./dropped.ts";

/** All that one member knows of a job at one moment. */
export interface Situation {
  readonly record: JobRecord | undefined;
  readonly control: Control;
  readonly rules: AttemptRules;
  /** In ms since the Unix epoch. */
  readonly now: number;
  /** The ms since this member first saw this version of the record. */
  readonly age: number;
  readonly isLeader: boolean;
  /**
   * Whether the store has just had an outage. A run without an outcome then counts as lost to the outage, not to a
   * crash.
   */
  readonly wasStoreAway: boolean;
  /** Undefined for a `runOnce`. */
  readonly calendar?: Calendar;
  /** Whether the record's last run had used up the attempts before this call of `runOnce`, which then starts afresh. */
  readonly isNewCall?: boolean;
}

/** An event to log once a write is stored. Only the member that made the write logs it, so the cluster logs it once. */
export type Report =
  | { readonly kind: "given up"; readonly firing: Firing; readonly by: GivenUpBy }
  | { readonly kind: "second loss" | "cancelled"; readonly firing: Firing }
  | { readonly kind: "skipped" | "catching up" | "takeover gap"; readonly span: Span }
  | Dropped;

/** What has ended a firing's attempts. */
export type GivenUpBy = "limit" | "firing" | "trigger";

/** A record that is yet to be stored. */
export interface Draft {
  readonly record: JobRecord;
  readonly reports: readonly Report[];
}

/** A run whose time has come. */
export interface Due {
  readonly kind: "run";
  readonly cause: "firing" | "trigger" | "retry" | "earlier attempt";
  readonly attempt: Attempt;
  /** The ms since the run became due. */
  readonly lateBy: number;
}

/** A run to claim. The claim is added to the draft's record, and both are stored in one write. */
export interface RunStep extends Due, Draft {
  /** The ms for which the job's leader could have begun a run. A follower steps in if this grows too long. */
  readonly dueFor: number;
}

/** A change of the record that needs no run. */
export interface WriteStep extends Draft {
  readonly kind: "write";
}

/** There is nothing to do for `ms`, unless the record or the commands change. */
export interface WaitStep {
  readonly kind: "wait";
  readonly reason: "next firing" | "backoff" | "second loss" | "pause" | "stagger" | "former lock" | "ended";
  readonly ms: number;
}

/** What a job does next. */
export type Step = RunStep | WriteStep | WaitStep;
