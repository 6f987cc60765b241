/** Import this before the package. Its monotonic clock then moves only by `advance`, so a busy machine changes nothing. */

let now = performance.now();
performance.now = () => now;

export function advance(ms) {
  now += ms;
}
