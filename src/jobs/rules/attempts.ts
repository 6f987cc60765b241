/**
 * Whether a firing gets another attempt, and after which wait.
 *
 * @module
 */

import { BOUNDS } from "../../base/limits.ts";
import type { JobTerms } from "../options.ts";
import { type Firing, MOST_LOSSES, type Retriable, roomForRetries, type Tally } from "../records/firing.ts";

/** The ms before the last attempt after lost ones. */
export const LOSS_WAIT = 30_000;
/** The runs that a firing can lose because the store is away. The job itself may be what overloads the store. */
export const MOST_OUTAGES = 20;
/** The longest backoff while another firing waits for its turn, in ms. */
const HOLDING_BACKOFF = 60_000;
const BACKOFF_TIMEOUTS = 2;

/** A job's options on attempts. Times are in ms. */
export interface AttemptRules {
  /** The failures after which another attempt still follows. */
  readonly retries: number;
  /** The most runs that fail or are lost. */
  readonly attempts: number;
  /** Whether a lost run is made up. */
  readonly rerun: boolean;
  /** The wait after the first failure, and the factor by which it grows. */
  readonly backoff: number;
  readonly growth: number;
  /** The wait before the last attempt after lost ones. */
  readonly lossWait: number;
  /** How many of the firings that were given up can be retried. */
  readonly retriable: number;
}

/** A run that is yet to be claimed. */
export interface Attempt {
  readonly at: number | null;
  readonly isTriggered: boolean;
  /** The number that the work sees. */
  readonly number: number;
  /** Of the runs before it. */
  readonly tally: Tally;
}

/** Returns a job's rules. Without `retries`, the failures and the losses of a `runOnce` share one limit. */
export function rulesOf(
  { retries, backoff, host, store }: JobTerms,
  schedule?: { readonly rerun: boolean },
): AttemptRules {
  const usual = BACKOFF_TIMEOUTS * host.settings.timeout;
  const isPlain = retries === undefined && backoff === undefined;
  return {
    retries: retries ?? (schedule === undefined ? MOST_LOSSES - 1 : 0),
    attempts: MOST_LOSSES + (retries ?? 0),
    rerun: schedule?.rerun ?? true,
    backoff: isPlain ? host.waits.respite(usual) : backoff ?? usual,
    growth: isPlain ? 1 : 2,
    lossWait: host.waits.respite(LOSS_WAIT),
    retriable: roomForRetries(store),
  };
}

/** Returns the first attempt at a firing. */
export function firstAttempt(at: number | null, isTriggered: boolean): Attempt {
  return { at, isTriggered, number: 1, tally: { failures: 0, losses: 0, outages: 0 } };
}

/** Returns the attempt that an operator's retry begins. The firing has all its attempts again. */
export function retryOf({ at, isTriggered, attempt }: Retriable): Attempt {
  return { ...firstAttempt(at, isTriggered), number: attempt + 1 };
}

/** Returns the next attempt at a waiting firing. Without `retries`, only an operator's retry has a number above 3. */
export function attemptAfter({ run: { at, attempt }, isTriggered, tally }: Firing, rules: AttemptRules): Attempt {
  const isCapped = rules.attempts === MOST_LOSSES && attempt === MOST_LOSSES;
  return { at, isTriggered, number: isCapped ? attempt : attempt + 1, tally };
}

/** Whether a firing waits, and is within its limits. */
export function hasAttemptLeft(
  { state, run, tally: { failures, losses, outages } }: Firing,
  rules: AttemptRules,
): boolean {
  if (state !== "waiting" || failures + losses >= rules.attempts) return false;
  if (run.outcome === "failed") return failures <= rules.retries;
  return rules.rerun && losses < MOST_LOSSES && outages < MOST_OUTAGES;
}

/** Whether its last attempt waits, so that a process that the job has killed can restart, or a locked row is freed. */
export function waitsAfterLoss(firing: Firing, rules: AttemptRules): boolean {
  return firing.lostAt !== undefined && rules.lossWait > 0 && firing.tally.losses === MOST_LOSSES - 1 &&
    hasAttemptLeft(firing, rules);
}

/** Returns the ms between a firing's failed run and its next attempt. `isHolding` says that another one waits. */
export function backoffOf({ tally }: Firing, { backoff, growth }: AttemptRules, isHolding: boolean): number {
  return Math.min(
    backoff * growth ** Math.min(tally.failures - 1, 64),
    isHolding ? HOLDING_BACKOFF : BOUNDS.maxBackoff,
  );
}

/** Returns a text such as "2 of 3". */
export function describeAttempt({ tally: { failures, losses } }: Attempt, rules: AttemptRules): string {
  return `${failures + losses + 1} of ${Math.min(rules.attempts, losses + rules.retries + 1)}`;
}
