/**
 * Keeps repeated calls from a store that fails, so that their rate does not grow with the number of keys.
 *
 * A fault begins with a failure. While it lasts, the keys that have failed share a small budget of repeats, and any
 * other repeat gets its key's last error without a call. The first repeat that succeeds ends the fault for all keys.
 * Times are in monotonic ms.
 *
 * @module
 */

/** So many repeats are free, and then one in each period. A few jobs stay below that by themselves. */
const REPEAT_BUDGET = { free: 10, period: 500 } as const;
/** A fault is also over after this long without a failure, and without a repeat of a call that has failed. */
const FAULT_MEMORY = 5000;
/** The most keys that a fault remembers. A job that has ended leaves its key behind. */
const MOST_KEYS = 65_536;

/** The two calls of a store. */
export type Action = "read" | "swap";

/** The last failure of a key. */
export interface Failure {
  readonly action: Action;
  readonly error: unknown;
  /** The fault's `answers` for that action at the time. It is Infinity from the key's second failure on. */
  readonly answers: number;
}

interface Fault {
  readonly keys: Map<string, Failure>;
  /** When the budget of each action has room for the next repeat. */
  readonly repeatsAt: Record<Action, number>;
  /** The calls that have been answered during the fault. */
  readonly answers: Record<Action, number>;
  endsAt: number;
}

/** The backoff that many keys share. A key that has not failed is never held back. */
export class SharedBackoff {
  #fault: Fault | undefined;

  /** Returns the failure that a call gets again. Otherwise the call may be sent, and is counted. */
  holdBack(key: string, action: Action, now: number): Failure | undefined {
    const fault = this.#faultAt(now);
    const failure = fault?.keys.get(key);
    if (fault === undefined || failure === undefined) return undefined;
    // The store has answered other keys since, so this one may have failed by chance. It must not queue behind keys
    // that fail for good.
    if (fault.answers[failure.action] > failure.answers) return undefined;
    if (now < fault.repeatsAt[action]) return failure;
    const { free, period } = REPEAT_BUDGET;
    fault.repeatsAt[action] = Math.max(fault.repeatsAt[action], now - (free - 1) * period) + period;
    // A repeat may hang for longer than a fault is remembered.
    if (action === failure.action) fault.endsAt = now + FAULT_MEMORY;
    return undefined;
  }

  noteFailure(key: string, action: Action, error: unknown, now: number): void {
    const fault = this.#fault = this.#faultAt(now) ??
      { keys: new Map(), repeatsAt: { read: -Infinity, swap: -Infinity }, answers: { read: 0, swap: 0 }, endsAt: 0 };
    fault.endsAt = now + FAULT_MEMORY;
    if (fault.keys.size >= MOST_KEYS) fault.keys.clear();
    fault.keys.set(key, { action, error, answers: fault.keys.has(key) ? Infinity : fault.answers[action] });
  }

  noteAnswer(key: string, action: Action): void {
    const fault = this.#fault;
    if (fault === undefined) return;
    const failure = fault.keys.get(key);
    if (failure === undefined) fault.answers[action] += 1;
    // A store may take reads and refuse writes, and a job reads before each new try.
    else if (action === "swap" || failure.action === "read") {
      // A key that has failed by chance says nothing of those that fail again and again.
      if (fault.answers[failure.action] > failure.answers) fault.keys.delete(key);
      else this.#fault = undefined;
    }
  }

  #faultAt(now: number): Fault | undefined {
    if (this.#fault !== undefined && now >= this.#fault.endsAt) this.#fault = undefined;
    return this.#fault;
  }
}
