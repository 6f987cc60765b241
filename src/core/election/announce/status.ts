/**
 * The election fields of outgoing heartbeats: this member's status as voter, candidate and leader, and the leader hint.
 *
 * @module
 */

import { isIdle, isWithholding } from "../../lease/mod.ts";
import { votes } from "../../membership/state.ts";
import type { Lead, Mutable } from "../../message/blank.ts";
import type { LeaderHint, Status } from "../../message/message.ts";
import { isWilling } from "../eligibility.ts";
import { type ElectionState, leadIn } from "../state.ts";
import { advertisedVersion } from "./lists.ts";

/** The status fields that the election provides. */
export type SaidByElection = "eligible" | "idle" | "voting" | "highestTerm" | "leading" | "list";

/** Fills in the election's fields of a status. */
export function sayStatus(self: ElectionState, status: Mutable<Status>): void {
  void ({
    eligible: status.eligible = isWilling(self),
    idle: status.idle = isIdle(self.lease),
    voting: status.voting = (votes(self.membership) || self.context.voters.kind.votesByProcess) &&
      !isWithholding(self.lease),
    highestTerm: status.highestTerm = self.lease.terms.seen,
    leading: status.leading = ownLead(self),
    list: status.list = advertisedVersion(self),
  } satisfies Pick<Status, SaidByElection>);
}

function ownLead(self: ElectionState): Status["leading"] {
  const { now, pool: { lead } } = self.context;
  const candidacy = leadIn(self);
  if (candidacy === undefined) return undefined;
  void ({
    term: lead.term = candidacy.term,
    remaining: lead.remaining = Math.max(0, candidacy.lease!.deadline - now),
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
