/**
 * Decides how much lag of the application's thread is worth a witness's thread.
 *
 * @module
 */

import { LIMITS } from "../../base/limits.ts";
import type { MemberState } from "../../core/step.ts";
import { isGoing } from "../../core/witness/choice.ts";
import type { RelayCall } from "../../ipc/protocol.ts";

/** A thread takes about this many ms to start. */
const LEAST_LAG = 300;
/** The ms after a member's start in which its application may still be loading. */
const LOADING_TIME = 15_000;

/** Returns the ms of lag that a call may suffer. The member has a witness. */
export function bearableLag(member: MemberState, call: RelayCall): number {
  const { witness, membership, lease, context: { now, config } } = member;
  const { shortOutage } = witness!.config;
  const [urgent, period] = [Math.max(config.timeout / 2, LEAST_LAG), shortOutage / LIMITS.readsPerOutage];
  // Such a voter waits only a few timeouts for the write that replaces it.
  if (member.closing !== undefined || isVoterGoing(member)) return urgent;
  // A late write could choose voters that have left meanwhile.
  if (call.type === "witness" && call.swap !== undefined && membership.byBoot.size > 0) return urgent;
  const loadingTime = Math.min(shortOutage, LOADING_TIME);
  // This member cannot lead before it has a record, so all of this wait delays its start.
  if (call.type === "witness" && witness!.recorded.record === undefined) return loadingTime / LIMITS.readsPerOutage;
  // An application that is still loading its modules blocks once.
  if (now - lease.startedAt < loadingTime) return 2 * loadingTime / LIMITS.readsPerOutage;
  // An admission may be the beginning of a deploy.
  return call.type === "nonce" ? urgent : period;
}

function isVoterGoing({ witness }: MemberState): boolean {
  const { record, ended } = witness!.recorded;
  return record?.sets.at(-1)?.voters.some((voter) => !ended.has(voter.boot) && isGoing(witness!, voter)) === true;
}
