/**
 * Tells the route when the record must change soon.
 *
 * @module
 */

import type { MemberState } from "../../core/step.ts";
import { isGoing } from "../../core/witness/choice.ts";

/** Whether a current voter that has not ended yet has said that it will, or this member is closing. */
export function isVoterGoing({ witness, closing }: MemberState): boolean {
  const { record, ended } = witness!.recorded;
  const voters = record?.sets.at(-1)?.voters ?? [];
  return closing !== undefined || voters.some((voter) => !ended.has(voter.boot) && isGoing(witness!, voter));
}
