/**
 * The copies of one write take turns. A member repeats a write that is slow, but on a disk a copy cannot overtake it,
 * and its fsync delays all others. After the wait, it finds another text and writes nothing.
 *
 * @module
 */

import { unlessAborted } from "../../base/waits.ts";

type InTurn = (write: string, signal: AbortSignal, swap: () => Promise<boolean>) => Promise<boolean>;

/** Returns a function that begins a swap once the earlier ones of that `write` have ended, or their signals have aborted. */
export function takeTurns(): InTurn {
  const lastTurns = new Map<string, Promise<void>>();
  return (write, signal, swap) => {
    const before = lastTurns.get(write);
    const result = unlessAborted(before?.then(swap) ?? swap(), signal);
    const turn = Promise.allSettled([before, result]).then(() => {
      if (lastTurns.get(write) === turn) lastTurns.delete(write);
    });
    lastTurns.set(write, turn);
    return result;
  };
}
