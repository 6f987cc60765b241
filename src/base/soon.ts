/**
 * Defers a call to a microtask.
 *
 * @module
 */

const RESOLVED = Promise.resolve();

/** Like `queueMicrotask`, which Jest's fake timers replace. */
export function soon(run: () => void): void {
  void RESOLVED.then(run);
}
