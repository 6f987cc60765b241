/**
 * Ends the backoff after unanswered candidacies once the links are good again. It would otherwise outlive the fault.
 *
 * @module
 */

import { isSlow } from "../membership/congestion.ts";
import { paceOf } from "../membership/pace.ts";
import { type ElectionState, isQuorum } from "./state.ts";

/** Heartbeats within which a voter on a good link shows that it hears this member. */
const PROMPT_BEATS = 1.5;

/** Ends all backoffs if a quorum has missed no heartbeat for a timeout. Call it on every heartbeat. */
export function reviewBackoffs(self: ElectionState): void {
  const { named, context: { now, config } } = self;
  if ((self.failures === 0 && named.open.size === 0) || !hearsQuorumPromptly(self)) {
    self.steadySince = undefined;
    return;
  }
  self.steadySince ??= now;
  if (now - self.steadySince < config.timeout) return;
  self.steadySince = undefined;
  endBackoff(self);
  endNamedBackoffs(self);
  named.isDirty = true;
}

/** Lets this member stand in the default election again. */
export function endBackoff(self: ElectionState): void {
  self.failures = 0;
  self.standNotBefore = Math.min(self.standNotBefore, self.context.now);
}

/** Lets this member stand in the vacant named elections again. */
export function endNamedBackoffs({ named, context: { now } }: ElectionState): void {
  for (const contest of named.open) {
    contest.failures = 0;
    contest.notBefore = Math.min(contest.notBefore, now);
  }
}

function hearsQuorumPromptly(self: ElectionState): boolean {
  const { membership, membership: { electorate, voters }, context: { now, config } } = self;
  const since = now - PROMPT_BEATS * paceOf(membership) * config.interval;
  const prompt = voters.items.filter((peer) => peer.alive && peer.lastHeardBy >= since && !isSlow(membership, peer));
  const count = prompt.length + (electorate.votes ? 1 : 0);
  return isQuorum(self, count, count);
}
