/**
 * Limits how often a warning is repeated. The caller names each problem by a key. The first occurrence of a key gets a
 * warning, and further occurrences get none for a quiet period.
 *
 * For a subject that fails and later recovers, use `TroubleLog` in `trouble.ts`, which also logs the recovery.
 *
 * @module
 */

import { LIMITS } from "../limits.ts";
import { Recent } from "../recent.ts";
import type { Log } from "./events.ts";

/** When a limiter allows a warning. */
export interface WarningRules {
  /** How long a key gets no further warning, in ms. */
  readonly quietPeriod: number;
  /** Whether each occurrence restarts the quiet period, so that a problem gets one warning however long it lasts. */
  readonly restartsOnRepeat?: boolean;
  /** The most keys that may be in their quiet period at once. A further key gets no warning until there is room. */
  readonly mostAtOnce?: number;
  /** Takes one warning from a budget that all keys share. Returns false if the budget is used up. */
  readonly takeFromBudget?: (now: number) => boolean;
}

/** Allows a warning when a problem begins, and a reminder every ten minutes while it lasts. */
export const EVERY_TEN_MINUTES: WarningRules = { quietPeriod: 600_000 };

interface Problem {
  /** When the quiet period began. */
  quietSince: number;
  readonly onOver: (() => void) | undefined;
}

/**
 * Decides which occurrences of problems get a warning. Times are monotonic ms. Keys may come from strangers, so the
 * limiter remembers at most `LIMITS.recentProblems` of them and forgets the oldest first.
 */
export class WarningLimiter {
  readonly #rules: WarningRules;
  readonly #problems = new Recent<Problem>(LIMITS.recentProblems);

  constructor(rules: WarningRules) {
    this.#rules = rules;
  }

  /**
   * Records an occurrence of a problem. A key that is refused for lack of room or budget is not remembered, so it can
   * get its warning at a later occurrence.
   *
   * @param key Identifies the problem. A limiter for a single problem needs none.
   * @param onOver If the warning is allowed, `expire` calls this function once the key's quiet period has ended.
   * @returns Whether to warn now. If so, the warning counts as given.
   */
  allows(now: number, key = "", onOver?: () => void): boolean {
    const { quietPeriod, restartsOnRepeat, mostAtOnce = Infinity, takeFromBudget } = this.#rules;
    const problems = this.#problems;
    const known = problems.peek(key);
    if (known !== undefined && now - known.quietSince < quietPeriod) {
      if (restartsOnRepeat) known.quietSince = now;
      return false;
    }
    if (problems.size >= mostAtOnce) this.expire(now);
    if (problems.size >= mostAtOnce || takeFromBudget?.(now) === false) return false;
    problems.set(key, { quietSince: now, onOver });
    return true;
  }

  /** Forgets the keys whose quiet period has ended, and calls the `onOver` of each. */
  expire(now: number): void {
    for (const [key, { quietSince, onOver }] of this.#problems.entries()) {
      if (now - quietSince < this.#rules.quietPeriod) continue;
      this.#problems.delete(key);
      onOver?.();
    }
  }
}

/** Returns a function that logs a `configuration` warning, once for each distinct text. */
export function warnOnceTo(log: Log): (text: string) => void {
  const limiter = new WarningLimiter({ quietPeriod: Infinity });
  return (text) => {
    // The quiet period never ends, so no clock is needed.
    if (limiter.allows(0, text)) log("warn", "configuration", text);
  };
}
