/**
 * Marks a member that leads on behalf of another process, as the sidecar and `democracy exec` do. Such a member never
 * calls `lead`, and `idle_leader.ts` would otherwise report it as a leader without work.
 *
 * @module
 */

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const WORKS_ELSEWHERE = Symbol.for("@polis/democracy/works-elsewhere");

/** Marks a `Democracy`. The mark cannot be removed. */
export function markWorkElsewhere(democracy: object): void {
  Reflect.defineProperty(democracy, WORKS_ELSEWHERE, { value: true });
}

/** Whether {@linkcode markWorkElsewhere} has marked this `Democracy`. */
export function worksElsewhere(democracy: object): boolean {
  return WORKS_ELSEWHERE in democracy;
}
