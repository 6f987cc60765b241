/**
 * One swap at a time for each key. A member repeats a write that is slow, but on a disk the copy cannot overtake it, and
 * its fsync delays all others. After the wait, it finds another text and writes nothing.
 *
 * @module
 */

import { unlessAborted } from "../../base/waits.ts";

type InTurn = (key: string, signal: AbortSignal, swap: () => Promise<boolean>) => Promise<boolean>;

/** Returns a function that begins a swap once the earlier ones of its key have ended, or their signals have aborted. */
export function takeTurns(): InTurn {
  const lastTurns = new Map<string, Promise<void>>();
  return (key, signal, swap) => {
    const before = lastTurns.get(key);
    const result = unlessAborted(before?.then(swap) ?? swap(), signal);
    const turn = Promise.allSettled([before, result]).then(() => {
      if (lastTurns.get(key) === turn) lastTurns.delete(key);
    });
    lastTurns.set(key, turn);
    return result;
  };
}
