/**
 * The warning of a member whose work waits behind an idle leader. See `idle_leader.ts`.
 *
 * @module
 */

import { ON_CHANGING } from "../../base/change_advice.ts";
import { describe } from "../../base/errors.ts";

/** Returns the warning. `election` is undefined for the default election, and `isCommand` is for `democracy exec`. */
export function idleLeaderText(leader: string, election: string | undefined, isCommand: boolean): string {
  if (election !== undefined) {
    return `This member has work in the election ${describe(election)}, but its leader ${leader} has never called ` +
      "lead() or whileLeading() there, so the work may run nowhere. If that member only asks who leads, let it call " +
      "elections() instead of election(). Otherwise give it the work too";
  }
  const [cause, eligible, named] = isCommand
    ? [`to run its command, but the leader ${leader} has shown no work`, "--eligible false", "--election NAME"]
    : [
      `in whileLeading(), but the leader ${leader} has never called that or lead()`,
      "eligible: false",
      "election(name).whileLeading(work)",
    ];
  return `This member waits ${cause}, so the work may run nowhere. Give ${eligible} to the members without this work, ` +
    "unless they have schedules, other jobs, shards, named elections or leader's routes, which that stops too. " +
    `Or move the work to a named election that only its members enter: ${named}. ${ON_CHANGING.election}`;
}
