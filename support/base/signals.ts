/**
 * Signals for processes that may exit at any moment.
 *
 * @module
 */

/** Signals a child or a pid, unless it has exited. A flag that `status` sets cannot tell: Deno learns of the exit first. */
export function sendSignal(target: Deno.ChildProcess | number, name: Deno.Signal): void {
  try {
    if (typeof target === "number") Deno.kill(target, name);
    else target.kill(name);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound) && !/already terminated/u.test(String(error))) throw error;
  }
}
