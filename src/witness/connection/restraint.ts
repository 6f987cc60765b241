/**
 * Keeps calls from a store that fails or asks for a pause, so that their rate does not grow with the number of jobs.
 * Times are in monotonic ms.
 *
 * @module
 */

import { type Call, isUrgent, type Lane, QUEUE_LENGTH } from "./call_queue.ts";
import { LockedError } from "./link.ts";

/** So many failures are free, and then one in each period. A few jobs stay below that by themselves. */
const FAILURE_BUDGET = { free: 10, period: 500 } as const;
/** For this long after a budget was spent, one repeat at a time finds out whether the store is back. */
const PROBING_TIME = 2000;
/** A fault is over after this long without a failure. */
const FAULT_MEMORY = 5000;
/** The longest pause that a server gets. With the short outage, a leader outlasts one pause of the voters' record. */
export const LONGEST_PAUSE = { voters: 8000, others: 30_000 } as const;

/** Locked rows and histories can fail for long in a store that works, so each is a fault of its own. */
type FailureKind = "lock" | "history" | "other";

/** Limits the calls of one action that are in vain. */
class FailureBudget {
  #repeatsAt = -Infinity;
  #isProbing = false;

  /** Returns whether a repeat may be sent, and then counts it as under way. */
  admit(now: number): boolean {
    if (now < this.#repeatsAt + (this.#isProbing ? PROBING_TIME : 0)) return false;
    return this.#isProbing = true;
  }

  spend(now: number): void {
    const { free, period } = FAILURE_BUDGET;
    this.#isProbing = false;
    this.#repeatsAt = Math.min(Math.max(this.#repeatsAt, now - free * period), now) + period;
  }
}

/** Failures of one kind in a row. */
interface StoreFault extends Readonly<Record<Call["action"], FailureBudget>> {
  endsAt: number;
}

/** The last failure for a key. */
interface FailedCall {
  readonly action: Call["action"];
  readonly fault: StoreFault;
  readonly error: unknown;
}

/** A pause that the server has asked for. */
export interface ServerPause {
  readonly until: number;
  readonly error?: unknown;
}

const NO_PAUSE: ServerPause = { until: -Infinity };

/** The backoff that all calls of one pool share. */
export class Restraint {
  readonly #failed = new Map<string, FailedCall>();
  readonly #faults = new Map<FailureKind, StoreFault>();
  /** They are apart so that a burst of jobs cannot cost the lead. */
  readonly #pauses: Record<keyof typeof LONGEST_PAUSE, ServerPause> = { voters: NO_PAUSE, others: NO_PAUSE };

  /** Returns a lane's latest pause, which may be over. */
  pauseOf(lane: Lane): ServerPause {
    return this.#pauses[lane === "voters" ? lane : "others"];
  }

  pause(lane: Lane, ms: number, error: unknown, now: number): void {
    const group = lane === "voters" ? lane : "others";
    const until = now + Math.min(ms, LONGEST_PAUSE[group]);
    if (until > this.#pauses[group].until) this.#pauses[group] = { until, error };
  }

  /** Returns the failure that a call gets again, or counts it as sent. A key that works is never held back. */
  holdBack(call: Call, now: number): { readonly error: unknown } | undefined {
    const failed = isUrgent(call) ? undefined : this.#failed.get(call.key);
    return failed && now < failed.fault.endsAt && !failed.fault[call.action].admit(now) ? failed : undefined;
  }

  noteFailure(call: Call, error: unknown, now: number): void {
    if (isUrgent(call)) return;
    const kind = error instanceof LockedError ? "lock" : call.lane === "history" ? "history" : "other";
    const last = this.#faults.get(kind);
    const fault = last && now < last.endsAt
      ? last
      : { read: new FailureBudget(), swap: new FailureBudget(), endsAt: 0 };
    fault.endsAt = now + FAULT_MEMORY;
    fault[call.action].spend(now);
    this.#faults.set(kind, fault);
    if (this.#failed.size >= QUEUE_LENGTH) this.#failed.clear();
    this.#failed.set(call.key, { action: call.action, fault, error });
  }

  noteAnswer({ key, action }: Call, now: number): void {
    const failed = this.#failed.get(key);
    if (failed === undefined) return;
    // A store may take reads and refuse writes, and a job reads before each new try.
    if (action === "read" && failed.action === "swap" && now < failed.fault.endsAt) return failed.fault.read.spend(now);
    failed.fault.endsAt = -Infinity;
    this.#failed.delete(key);
  }
}
