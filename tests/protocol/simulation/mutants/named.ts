/**
 * Bugs in named elections.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const NAMED: readonly Mutant[] = [
  {
    bug: "a candidate votes for itself below a term that it has granted",
    changes: [{ of: "voteForSelf", without: ["inOffice", "promisedTerm"] }],
    byTests: "tests/core/named_votes_test.ts",
  },
  {
    bug: "claims are repeated while they wait in a voter's queue",
    changes: [{ of: "isInFlight", instead: "() => false" }],
    byTests: "tests/core/bulk_test.ts",
  },
  {
    bug: "a slow member stands in as many elections at once as a fast one",
    changes: [{ of: "roomToStand", instead: "() => Infinity" }],
    byTests: "tests/core/bulk_test.ts",
  },
  {
    bug: "new voters are recorded before they have caught up",
    changes: [{ of: "prepareVoters", instead: "() => {}" }],
    byTests: "tests/protocol/promises/pressure_slow_test.ts",
  },
  {
    bug: "a candidate gives up before an answer can arrive",
    changes: [{ of: "askingTime", instead: "(real, self) => 3 * self.context.config.interval" }],
    byTests: "tests/core/slow_answers_slow_test.ts",
  },
  {
    bug: "a vote that its holder does not know of stays",
    changes: [{ of: "remindHolders", instead: "() => {}" }],
    byTests: "tests/core/disagreement_test.ts",
  },
  {
    bug: "a voter with a shorter timeout is never regained",
    changes: [{ of: "noteShorterLease", instead: "() => {}" }],
    byTests: "tests/core/disagreement_test.ts",
  },
  {
    bug: "a shorter lease counts as a full one",
    changes: [{
      of: "openRequest",
      instead:
        "(real, self, length) => Object.assign(real(self, length), { now: self.context.now, wall: self.context.wall })",
    }],
    byTests: "tests/core/disagreement_test.ts",
  },
  {
    bug: "a candidate with a very different voter list gets votes",
    changes: [{ of: "votersApart", instead: "() => 0" }],
    byTests: "tests/core/disagreement_test.ts",
  },

  {
    bug: "terms of named elections are never released",
    changes: [{ of: "sendReleases", instead: "(real, self, window, room) => (real(self, window, 0), room)" }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a candidate of a named election never gives up",
    changes: [{ of: "endExhausted", instead: "() => {}" }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a member that is gone still leads named elections",
    changes: [{ of: "forgetGone", instead: "() => {}" }],
    byTests: "tests/protocol/sweeps/named_slow_test.ts",
  },
  {
    bug: "missing parts of an election list are never requested",
    changes: [{ of: "askForMore", instead: "() => {}" }],
  },
  {
    bug: "neither of two leaders of a named election yields",
    changes: [{
      of: "settleConflict",
      instead: "(real, self, peer, election, term) => election === '' && real(self, peer, election, term)",
    }],
    byTests: "tests/core/list_order_test.ts",
  },
  { bug: "claims of named elections are never sent", changes: [{ of: "sendClaims", instead: "() => {}" }] },
  {
    bug: "a named lease is shared by candidacies that other voters have granted",
    changes: [{ of: "isGrantedBy", instead: "() => true" }],
    byTests: "tests/core/shared_leases_test.ts",
  },

  {
    bug: "a lead that was won out of turn is never rebalanced",
    changes: [{ of: "takeOffice", without: ["scheduleRebalance"] }],
    byTests: "tests/core/named_standing_test.ts",
  },
  {
    bug: "standing aside in the default election blocks the named ones",
    changes: [{
      of: "mayStand",
      instead: "(real, self) => self.context.now >= self.default.retiredUntil && real(self)",
    }],
    byTests: "tests/core/named_standing_test.ts",
  },
  {
    bug: "a backoff outlives the packet loss that caused it",
    changes: [{ of: "reviewBackoffs", instead: "() => {}" }],
    byTests: "tests/core/named_standing_test.ts",
  },
  {
    bug: "every candidate keeps its share of a split vote",
    changes: [{ of: "shouldConcede", instead: "() => false" }],
    byTests: "tests/protocol/simulation/split_votes_slow_test.ts",
  },
  {
    bug: "a split vote is settled by the ranks from before the rivals' lists",
    changes: [{ of: "reviewRank", instead: "() => {}" }],
    byTests: "tests/core/named_standing_test.ts",
  },
  {
    bug: "all ranks stand again at once after a split vote",
    changes: [{ of: "retryAt", instead: "(real, self, participation) => participation.notBefore" }],
    byTests: "tests/protocol/simulation/split_votes_slow_test.ts",
  },
  {
    bug: "election lists are not sent",
    changes: [{ of: "tellChanges", instead: "() => {}" }],
    byTests: "tests/core/list_order_test.ts",
  },
];
