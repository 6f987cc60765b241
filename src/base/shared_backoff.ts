/**
 * Keeps repeated calls from a store that fails, so that their rate does not grow with the number of keys.
 *
 * A fault begins with a failure. While it lasts, the keys that have failed share a small budget of repeats, and any
 * other repeat gets its key's last error without a call. The first repeat that succeeds ends the fault.
 *
 * Some keys can fail for good in a store that works. A key that fails later, for another cause, must not queue behind
 * them. So the keys that have begun to fail last have a budget of their own, and their success frees only them.
 *
 * Times are in monotonic ms.
 *
 * @module
 */

/** So many repeats are free, and then one in each period. A few jobs stay below that by themselves. */
const REPEAT_BUDGET = { free: 10, period: 500 } as const;
/** A fault is also over after this long without a failure. */
const FAULT_MEMORY = 5000;
/** Keys that begin to fail within this time are taken to have one cause. */
const ONE_CAUSE = 5000;
/** The most keys that a fault remembers. A job that has ended leaves its key behind. */
const MOST_KEYS = 65_536;

/** The two calls of a store. */
export type Action = "read" | "swap";

/** The last failure of a key. */
export interface KeyFailure {
  readonly action: Action;
  readonly error: unknown;
  /** When the key first failed in this fault. */
  readonly since: number;
}

interface Fault {
  readonly keys: Map<string, KeyFailure>;
  /** When each budget has room for the next repeat. */
  readonly repeatsAt: Record<"earlier" | "latest", Record<Action, number>>;
  /** When the last key began to fail. */
  latestSince: number;
  endsAt: number;
}

/** The backoff that many keys share. A key that has not failed is never held back. */
export class SharedBackoff {
  #fault: Fault | undefined;

  /** Returns the failure that a call gets again. Otherwise the call may be sent, and is counted. */
  holdBack(key: string, action: Action, now: number): KeyFailure | undefined {
    const fault = this.#faultAt(now);
    const failure = fault?.keys.get(key);
    if (fault === undefined || failure === undefined) return undefined;
    const repeatsAt = fault.repeatsAt[isLatest(failure, fault) ? "latest" : "earlier"];
    if (now < repeatsAt[action]) return failure;
    const { free, period } = REPEAT_BUDGET;
    repeatsAt[action] = Math.max(repeatsAt[action], now - (free - 1) * period) + period;
    return undefined;
  }

  noteFailure(key: string, action: Action, error: unknown, now: number, calledAt: number = now): void {
    const fault = this.#fault = this.#faultAt(now) ?? newFault();
    // If the store hangs, the next failure takes as long to come.
    fault.endsAt = Math.max(fault.endsAt, now + (now - calledAt) + FAULT_MEMORY);
    if (fault.keys.size >= MOST_KEYS) fault.keys.clear();
    if (!fault.keys.has(key)) fault.latestSince = now;
    fault.keys.set(key, { action, error, since: fault.keys.get(key)?.since ?? now });
  }

  noteAnswer(key: string, action: Action): void {
    const fault = this.#fault;
    const failure = fault?.keys.get(key);
    if (fault === undefined || failure === undefined) return;
    // A store may take reads and refuse writes, and a job reads before each new try.
    if (action === "read" && failure.action === "swap") return;
    if (!isLatest(failure, fault)) return this.#fault = undefined;
    for (const [each, failed] of fault.keys) if (isLatest(failed, fault)) fault.keys.delete(each);
    fault.repeatsAt.latest = fullBudget();
  }

  #faultAt(now: number): Fault | undefined {
    if (this.#fault !== undefined && now >= this.#fault.endsAt) this.#fault = undefined;
    return this.#fault;
  }
}

function newFault(): Fault {
  return { keys: new Map(), repeatsAt: { earlier: fullBudget(), latest: fullBudget() }, latestSince: 0, endsAt: 0 };
}

function fullBudget(): Record<Action, number> {
  return { read: -Infinity, swap: -Infinity };
}

function isLatest({ since }: KeyFailure, { latestSince }: Fault): boolean {
  return since > latestSince - ONE_CAUSE;
}
