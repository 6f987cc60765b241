/**
 * Assertions. No input can break one, so a broken one is a bug, and the member stops rather than risk a second leader.
 *
 * @module
 */

/** A member violated an invariant. */
export class BrokenInvariant extends Error {
  override name = "BrokenInvariant";
}

/** Throws unless `holds` is true. `what` states the invariant. */
export function expect(holds: boolean, what: string): void {
  if (!holds) throw new BrokenInvariant(`invariant violated: ${what}`);
}
