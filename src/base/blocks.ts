/**
 * Finds out why a wait is long: this thread was blocked, or the awaited thing is slow. Only a block delays timers.
 *
 * @module
 */

import { clearTimeout, setTimeout } from "node:timers";

/** In ms. With shorter turns, even fifty waits in a row end in a few seconds. */
const LEAST_BLOCK = 100;
const LOOK_PERIOD = 20;
/** If this many looks find no block and the wait goes on, it is slow by itself. It may never end, so the watch does. */
const MOST_LOOKS = 5;

/**
 * Watches this thread until the returned function is called. That returns the ms of the longest block, or 0 if there was
 * none or the wait was slow by itself. `onBlock` is called in the turn after each block.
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
    const wasBlocked = hasBeenBlocked();
    if (wasBlocked || ++looks < MOST_LOOKS) timer = setTimeout(look, LOOK_PERIOD).unref();
    if (wasBlocked) onBlock?.();
  };
  let timer = setTimeout(look, LOOK_PERIOD).unref();
  return () => {
    clearTimeout(timer);
    if (looks === MOST_LOOKS) return 0;
    hasBeenBlocked();
    return longest;
  };
}
