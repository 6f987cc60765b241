/**
 * Marks a member that leads on behalf of another process, as the sidecar and `democracy exec` do. Its calls of `lead`
 * say nothing about that process's work, so `idle_leader.ts` neither reports such a member nor warns it.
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
