/**
 * Marks an _agent_: a member that leads on behalf of other processes. `idle_leader.ts` reads the mark, because an
 * agent's calls of `lead` and `whileLeading` do not mean what they mean in an application.
 *
 * @module
 */

/**
 * - `"command"`: the member of `democracy exec`. Its calls of `lead` are a loop, and it has no other work.
 * - `"sidecar"`: `democracy sidecar` without `--elections`. Its clients presumably work in the default election.
 * - `"server"`: any other member that serves its elections over HTTP. Its clients may work in any of them, or in none.
 */
export type Agency = "command" | "sidecar" | "server";

// Uses the global symbol registry, because the npm package has a copy of this module in each entry point.
const AGENCY = Symbol.for("@polis/democracy/agency");

/** Marks a `Democracy`, before its first call of `lead` or `whileLeading`. */
export function markAgent(democracy: object, agency: Agency): void {
  Reflect.defineProperty(democracy, AGENCY, { value: agency });
}

/** Returns the mark that {@linkcode markAgent} has put on this `Democracy`, if any. */
export function agencyOf(democracy: object): Agency | undefined {
  return Reflect.get(democracy, AGENCY);
}
