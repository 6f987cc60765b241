/**
 * The election fields of outgoing heartbeats: this member's status as voter, candidate and leader, and the leader hint.
 *
 * @module
 */

import type { Lead, Mutable } from "../../message/blank.ts";
import type { LeaderHint, Status } from "../../message/message.ts";
import { isWilling } from "../eligibility.ts";
import { type ElectionState, isWithholding } from "../state.ts";

/** Whether this member is idle: no lease can depend on its claims or promises. */
function isIdle(self: ElectionState): boolean {
  const { candidacy, named: { bids }, asking, voting: { supports }, context: { now, config } } = self;
  if (candidacy !== undefined || bids.size > 0 || now < asking.lastAt + config.timeout) return false;
  for (const { elections, expiresAt, restoredUntil } of supports.values()) {
    if (elections > 0 && now < Math.max(expiresAt, restoredUntil)) return false;
  }
  return true;
}

/** The status fields that the election provides. */
export type SaidByElection = "eligible" | "idle" | "voting" | "highestTerm" | "leading" | "list";

/** Fills in the election's fields of a status. */
export function sayStatus(self: ElectionState, status: Mutable<Status>): void {
  void ({
    eligible: status.eligible = isWilling(self),
    idle: status.idle = isIdle(self),
    voting: status.voting = self.membership.electorate.votes && !isWithholding(self),
    highestTerm: status.highestTerm = self.seenTerm,
    leading: status.leading = ownLead(self),
    list: status.list = self.named.list.version,
  } satisfies Pick<Status, SaidByElection>);
}

function ownLead({ candidacy, context: { now, pool: { lead } } }: ElectionState): Status["leading"] {
  if (candidacy?.elected !== true) return undefined;
  void ({
    term: lead.term = candidacy.term,
    remaining: lead.remaining = Math.max(0, candidacy.deadline - now),
  } satisfies Lead);
  return lead;
}

/** Returns the leader hint to gossip, or undefined if no peer leads. */
export function sayLeader(
  { leader, context: { config, now, pool: { leaderHint } } }: ElectionState,
): LeaderHint | undefined {
  if (leader === undefined || leader.boot === config.boot) return undefined;
  void ({
    boot: leaderHint.boot = leader.boot,
    term: leaderHint.term = leader.term,
    beat: leaderHint.beat = leader.beat,
    remaining: leaderHint.remaining = Math.max(0, leader.leaseEnd - now),
  } satisfies LeaderHint);
  return leaderHint;
}
