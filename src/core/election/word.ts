/**
 * The election fields of outgoing heartbeats: this member's status as voter, candidate and leader, and the leader hint.
 *
 * @module
 */

import type { Lead, Mutable } from "../message/blank.ts";
import type { LeaderHint, Status } from "../message/message.ts";
import { isWilling } from "./eligibility.ts";
import { type Election, isWithholding } from "./state.ts";

/** Whether this member is idle: no lease can depend on its claims or promises. */
function isIdle(self: Election): boolean {
  const { candidacy, named: { bids }, asking, voting: { supports }, ground: { now, config } } = self;
  if (candidacy !== undefined || bids.size > 0 || now < asking.lastAt + config.timeout) return false;
  for (const { elections, expiresAt, restoredUntil } of supports.values()) {
    if (elections > 0 && now < Math.max(expiresAt, restoredUntil)) return false;
  }
  return true;
}

/** The status fields that the election provides. */
export type SaidByElection = "eligible" | "idle" | "voting" | "highestTerm" | "leading" | "roll";

/** Fills in the election's fields of a status. */
export function sayStatus(self: Election, status: Mutable<Status>): void {
  void ({
    eligible: status.eligible = isWilling(self),
    idle: status.idle = isIdle(self),
    voting: status.voting = self.membership.electorate.votes && !isWithholding(self),
    highestTerm: status.highestTerm = self.seenTerm,
    leading: status.leading = ownLead(self),
    roll: status.roll = self.named.roll.version,
  } satisfies Pick<Status, SaidByElection>);
}

function ownLead({ candidacy, ground: { now, pool: { lead } } }: Election): Status["leading"] {
  if (candidacy?.elected !== true) return undefined;
  void ({
    term: lead.term = candidacy.term,
    remaining: lead.remaining = Math.max(0, candidacy.deadline - now),
  } satisfies Lead);
  return lead;
}

/** Returns the leader hint to gossip, or undefined if no peer leads. */
export function sayLeader({ leader, ground: { config, now, pool: { leaderHint } } }: Election): LeaderHint | undefined {
  if (leader === undefined || leader.boot === config.boot) return undefined;
  void ({
    boot: leaderHint.boot = leader.boot,
    term: leaderHint.term = leader.term,
    beat: leaderHint.beat = leader.beat,
    remaining: leaderHint.remaining = Math.max(0, leader.leaseEnd - now),
  } satisfies LeaderHint);
  return leaderHint;
}
