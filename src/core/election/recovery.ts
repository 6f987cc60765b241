/**
 * Ends a candidate's backoff early. A member whose candidacies get no answers waits longer after each one, for up to
 * many timeouts. Once its links are good again, that wait would keep an election vacant for no reason.
 *
 * @module
 */

import { isSlow } from "../membership/congestion.ts";
import { paceOf } from "../membership/pace.ts";
import type { Blocked, Participation } from "./participation.ts";
import { type ElectionState, isQuorum } from "./state.ts";

/** Heartbeats within which a voter on a good link shows that it hears this member. */
const PROMPT_BEATS = 1.5;

/**
 * Ends all backoffs once a quorum has heard every heartbeat of this member for a timeout. Call it on every heartbeat.
 */
export function reviewBackoffs(self: ElectionState): void {
  const { named, context: { now, config } } = self;
  const since = now - PROMPT_BEATS * paceOf(self.membership) * config.interval;
  if ((self.default.failures === 0 && named.open.size === 0) || !hasPromptQuorum(self, since)) {
    self.steadySince = undefined;
    return;
  }
  self.steadySince ??= now;
  if (now - self.steadySince < config.timeout) return;
  self.steadySince = undefined;
  endBackoffs(self, [self.default, ...named.open]);
  named.isDirty = true;
}

/**
 * Records whether this member is unable to stand. When it becomes able again after a timeout or more, its backoffs end,
 * because failures from before that time say nothing about its current links.
 */
export function noteBlocked(self: ElectionState, blocked: Blocked, isBlocked: boolean): void {
  const { now, config } = self.context;
  const since = blocked.since ?? now;
  blocked.since = isBlocked ? since : undefined;
  if (isBlocked) blocked.lastAt = now;
  else if (now - since >= config.timeout) endBackoffs(self, blocked.participations);
}

/** Lets this member stand in these elections again. */
function endBackoffs({ context: { now } }: ElectionState, participations: Iterable<Participation>): void {
  for (const participation of participations) {
    participation.failures = 0;
    participation.notBefore = Math.min(participation.notBefore, now);
  }
}

/**
 * Whether a quorum of voters is alive, is not known to be slow, and has heard this member at or after the time `since`.
 */
export function hasPromptQuorum(self: ElectionState, since = -Infinity): boolean {
  return isQuorum(self, (peer) => peer.alive && peer.lastHeardBy >= since && !isSlow(self.membership, peer));
}
