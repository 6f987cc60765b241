/**
 * Marks a member that leads on behalf of another process, and so never counts as an idle leader.
 *
 * @module
 */

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const WORKS_ELSEWHERE = Symbol.for("@polis/democracy/works-elsewhere");

/** Marks a `Democracy` for good. */
export function markWorkElsewhere(democracy: object): void {
  Reflect.defineProperty(democracy, WORKS_ELSEWHERE, { value: true });
}

/** Whether it has the mark. */
export function worksElsewhere(democracy: object): boolean {
  return WORKS_ELSEWHERE in democracy;
}
