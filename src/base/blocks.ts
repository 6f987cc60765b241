/**
 * Tells a wait that a block of this thread has held up from one for something slow. Only a block delays timers.
 *
 * @module
 */

import { clearInterval, setInterval } from "node:timers";

/** In ms. With shorter turns, even fifty waits in a row end in a few seconds. */
const LEAST_BLOCK = 100;
const LOOK_PERIOD = 20;

/**
 * Watches this thread until the returned function is called. That returns the ms of the longest block, or 0 if there was
 * none. `onBlock` is called in the turn after each block.
 */
export function watchBlocks(onBlock?: () => void): () => number {
  let [ranAt, longest] = [performance.now(), 0];
  const look = (): boolean => {
    const gap = performance.now() - ranAt;
    ranAt += gap;
    if (gap >= LEAST_BLOCK) longest = Math.max(longest, gap);
    return gap >= LEAST_BLOCK;
  };
  const timer = setInterval(() => look() && onBlock?.(), LOOK_PERIOD);
  timer.unref();
  return () => {
    clearInterval(timer);
    look();
    return longest;
  };
}
