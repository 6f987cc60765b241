/**
 * Invariant violations.
 *
 * @module
 */

/** A member violated an invariant. */
export class BrokenInvariant extends Error {
  override name = "BrokenInvariant";
}

/** Throws unless `holds` is true. `what` describes the invariant. */
export function expect(holds: boolean, what: string): void {
  if (!holds) throw new BrokenInvariant(`invariant violated: ${what}`);
}
