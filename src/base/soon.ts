/**
 * Defers a call to a microtask.
 *
 * @module
 */

const RESOLVED = Promise.resolve();

/**
 * Runs `run` in a microtask. It avoids `queueMicrotask`, because Jest's fake timers replace that and hold calls back.
 */
export function soon(run: () => void): void {
  void RESOLVED.then(run);
}
