/**
 * A clock shared by all processes on this machine. `performance.now()` starts at zero in each process, as does
 * `process.hrtime` in Deno. Only the wall clock is shared, but it has millisecond resolution.
 *
 * @module
 */

/** Wall clock ticks to sample. Using several filters out a tick that occurred while the process was descheduled. */
const TICKS = 4;

/** Unix time in ms with the resolution of the monotonic clock. */
export class MachineClock {
  #offset = measureOffset();

  /** Call this before each measurement. The wall clock may be slewed, and all processes must agree on it. */
  calibrate(): void {
    this.#offset = measureOffset();
  }

  /** Returns the current time. Processes calibrated at about the same time agree to within tens of µs. */
  now(): number {
    return performance.now() + this.#offset;
  }
}

/** A wall clock tick can be observed late but never early, so the largest offset is the most accurate. */
function measureOffset(): number {
  let offset = -Infinity;
  for (let tick = 0; tick < TICKS; tick++) {
    const before = Date.now();
    let wall = before;
    while (wall === before) wall = Date.now();
    offset = Math.max(offset, wall - performance.now());
  }
  return offset;
}
