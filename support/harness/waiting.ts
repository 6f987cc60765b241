/**
 * Sleeping, and polling with a timeout.
 *
 * @module
 */

/** Resolves after `ms`. */
export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Waits until `condition` holds, and looks every `pause` ms. Rejects after `ms`. */
export async function until(what: string, condition: () => boolean, ms = 20_000, pause = 5): Promise<void> {
  const end = performance.now() + ms;
  while (!condition()) {
    if (performance.now() > end) throw new Error(`Timed out after ${ms} ms waiting until ${what}`);
    await sleep(pause);
  }
}

/** Blocks this thread. */
export function block(ms: number): void {
  const end = performance.now() + ms;
  while (performance.now() < end);
}
