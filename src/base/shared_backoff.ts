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
/** A fault is also over after this long without a failure. */
const FAULT_MEMORY = 5000;
/** The most keys that a fault remembers. A job that has ended leaves its key behind. */
const MOST_KEYS = 65_536;
/** The failures of one key that can be chance, such as a write and the read that looks whether it was stored. */
const CHANCE_FAILURES = 2;

/** The two calls of a store. */
export type Action = "read" | "swap";

/** The last failure of a key. */
export interface Failure {
  readonly action: Action;
  readonly error: unknown;
  /** The key's failures in this fault. */
  readonly count: number;
  /** When the call was made. */
  readonly calledAt: number;
}

interface Fault {
  readonly keys: Map<string, Failure>;
  /** When the budget of each action has room for the next repeat. */
  readonly repeatsAt: Record<Action, number>;
  /** When the store last answered a call during the fault. */
  answeredAt: number;
  endsAt: number;
}

/** The backoff that many keys share. A key that has not failed is never held back. */
export class SharedBackoff {
  #fault: Fault | undefined;

  /** Returns the failure that a call gets again. Otherwise the call may be sent, and is counted. */
  holdBack(key: string, action: Action, now: number): Failure | undefined {
    const fault = this.#faultAt(now);
    const failure = fault?.keys.get(key);
    if (fault === undefined || failure === undefined || mayBeChance(failure, fault)) return undefined;
    if (now < fault.repeatsAt[action]) return failure;
    const { free, period } = REPEAT_BUDGET;
    fault.repeatsAt[action] = Math.max(fault.repeatsAt[action], now - (free - 1) * period) + period;
    return undefined;
  }

  noteFailure(key: string, action: Action, error: unknown, now: number, calledAt: number = now): void {
    const fault = this.#fault = this.#faultAt(now) ??
      { keys: new Map(), repeatsAt: { read: -Infinity, swap: -Infinity }, answeredAt: -Infinity, endsAt: 0 };
    // If the store hangs, the next failure takes as long to come.
    fault.endsAt = Math.max(fault.endsAt, now + (now - calledAt) + FAULT_MEMORY);
    if (fault.keys.size >= MOST_KEYS) fault.keys.clear();
    fault.keys.set(key, { action, error, count: (fault.keys.get(key)?.count ?? 0) + 1, calledAt });
  }

  noteAnswer(key: string, action: Action, now: number): void {
    const fault = this.#fault;
    if (fault === undefined) return;
    const failure = fault.keys.get(key);
    // A store may take reads and refuse writes, and a job reads before each new try.
    if (failure === undefined || (action === "read" && failure.action === "swap")) fault.answeredAt = now;
    else if (mayBeChance(failure, fault)) fault.keys.delete(key);
    else this.#fault = undefined;
  }

  #faultAt(now: number): Fault | undefined {
    if (this.#fault !== undefined && now >= this.#fault.endsAt) this.#fault = undefined;
    return this.#fault;
  }
}

/**
 * Whether a key has only just begun to fail, in a store that has answered since. Such a key must not queue behind keys
 * that fail for good, and its success says nothing about them.
 */
function mayBeChance({ count, calledAt }: Failure, fault: Fault): boolean {
  return count <= CHANCE_FAILURES && fault.answeredAt >= calledAt;
}
