/**
 * Tells a wait that a block of this thread has held up from one for something slow. Only a block delays timers.
 *
 * @module
 */

import { clearTimeout, setTimeout } from "node:timers";

/** In ms. With shorter turns, even fifty waits in a row end in a few seconds. */
const LEAST_BLOCK = 100;
const LOOK_PERIOD = 20;
/** A wait that outlasts this many looks is slow by itself. It may never end, and must not keep a timer busy. */
const MOST_LOOKS = 100;

/**
 * Watches this thread until the returned function is called. That returns the ms of the longest block, or 0 if there was
 * none. `onBlock` is called in the turn after each block.
 */
export function watchBlocks(onBlock?: () => void): () => number {
  let [ranAt, longest, looks] = [performance.now(), 0, 0];
  const hasBeenBlocked = (): boolean => {
    const gap = performance.now() - ranAt;
    ranAt += gap;
    if (gap >= LEAST_BLOCK) longest = Math.max(longest, gap);
    return gap >= LEAST_BLOCK;
  };
  const look = (): void => {
    if (++looks < MOST_LOOKS) timer = setTimeout(look, LOOK_PERIOD).unref();
    if (hasBeenBlocked()) onBlock?.();
  };
  let timer = setTimeout(look, LOOK_PERIOD).unref();
  return () => {
    clearTimeout(timer);
    if (looks < MOST_LOOKS) hasBeenBlocked();
    return longest;
  };
}
