/**
 * Bugs in candidates and leaders: terms, leases and stepping down.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const LEASES: readonly Mutant[] = [
  {
    bug: "the ended term of the previous process counts for the next",
    changes: [{
      of: "recordOf",
      instead:
        "(real, self, peer) => { const old = self.records.get(peer); const record = real(self, peer); if (old) record.endedTerm = old.endedTerm; return record; }",
    }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "the lead of the previous process counts for the next",
    changes: [{
      of: "recordOf",
      instead:
        "(real, self, peer) => { const old = self.records.get(peer); const record = real(self, peer); if (old) record.leading = old.leading; return record; }",
    }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "an older answer of the same epoch replaces a newer one",
    changes: [{
      of: "acknowledge",
      instead:
        "(real, self, address, told) => { const known = self.proposer.acknowledgements.get(address); if (known?.epoch === told.epoch) Object.assign(known, told); return real(self, address, told); }",
    }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "clock drift is ignored",
    changes: [{ of: "leaseLength", instead: "(real, timeout) => timeout" }],
    byTests: "tests/core/voter_set_test.ts",
  },
  {
    bug: "the lease counts from the newest promise",
    changes: [{ of: "reachedBy", instead: "(real, voters, timeOf) => real({ ...voters, needed: 1 }, timeOf)" }],
  },
  {
    bug: "a promise counts from when its answer comes",
    changes: [{
      of: "countAnswer",
      instead:
        "(real, self, from, answer) => { const sent = self.proposer.sent.get(answer.sequence); if (sent) Object.assign(sent, { now: self.context.now, wall: self.context.wall }); return real(self, from, answer); }",
    }],
  },
  {
    bug: "any answer counts as an answer to the newest request",
    changes: [{
      of: "countAnswer",
      instead: "(real, self, from, answer) => real(self, from, { ...answer, sequence: self.proposer.sequence })",
    }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a late answer revives an ended promise",
    changes: [{ of: "acknowledge", without: ["known", "undefined", "told", "sequence"] }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a vote from an ended epoch counts",
    changes: [{ of: "acknowledge", swap: ["delete", "has"] }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "support without a vote counts",
    changes: [{
      of: "leaseFor",
      instead:
        "(real, self, candidacy) => { for (const address of self.proposer.acknowledgements.keys()) candidacy.granted.add(address); return real(self, candidacy); }",
    }],
  },
  {
    bug: "quorum from live members",
    changes: [{
      of: "review",
      in: "election/review",
      instead:
        "(real, self, anew) => { const { current } = self.context.voters.set; if (Number.isFinite(current.size)) current.needed = Math.floor((self.membership.voterPeers.items.filter((peer) => peer.alive).length + 1) / 2) + 1; real(self, anew); }",
    }],
  },
  {
    bug: "one vote less than a quorum is enough",
    changes: [{ of: "quorumOf", instead: "(real, ...args) => Math.max(1, real(...args) - 1)" }],
  },
  {
    bug: "known voters beyond the cluster size are not counted",
    changes: [{
      of: "configurationOf",
      instead: "(real, rule, addresses, size) => ({ ...real(rule, [], size), addresses })",
    }],
    byTests: "tests/core/electorate_test.ts",
  },
  {
    bug: "votes of delisted voters count toward the quorum",
    changes: [{
      of: "rebuild",
      instead:
        "(real, listed) => { real(listed); const self = listed.owner.voters; const { version, current, outgoing, addresses } = self.set; self.set = new VoterSet(version, { ...current, addresses: [...addresses] }, outgoing); }",
    }],
    byTests: "tests/core/electorate_test.ts",
  },
  {
    bug: "the votes of members outside the voter set count",
    search: { only: "crowds" },
    changes: [
      {
        of: "countAnswer",
        instead:
          "(real, self, from, answer) => { const { set, own } = self.context.voters; return real(self, set.isVoter(from.address) ? from : { ...from, address: [...set.addresses].find((each) => each !== own) }, answer); }",
      },
      { of: "round", in: "core/heartbeat", without: ["isAsked"] },
      { of: "mayVote", instead: "() => true" },
    ],
  },
  {
    bug: "a candidate counts its own vote, although it has none",
    search: { only: "crowds" },
    changes: [{
      of: "rebuild",
      instead:
        "(real, listed) => { real(listed); const self = listed.owner.voters; const { version, current, outgoing } = self.set; if (self.role === 'none') self.set = new VoterSet(version, { ...current, addresses: [...current.addresses, self.own] }, outgoing); }",
    }, { of: "mayVote", instead: "() => true" }],
  },
  {
    bug: "an unelected candidacy outlives both its lease and its own vote",
    changes: [{ of: "reviewCandidacy", instead: "() => {}" }],
  },
  {
    bug: "a late tick does not end the lapsed lease first",
    changes: [{ of: "endExpiredLeases", instead: "() => {}" }],
  },
  {
    bug: "a suspension goes unnoticed",
    changes: [{
      of: "acknowledge",
      instead:
        "(real, self, address, told) => real(self, address, { ...told, sentAt: { now: told.sentAt.now, wall: told.sentAt.wall + 1e9 } })",
    }],
    byTests: "tests/core/leadership_test.ts",
  },
  {
    bug: "terms ignore those that were seen",
    changes: [{ of: "nextTerm", instead: "(real, self) => Math.floor(self.context.wall)" }],
    byTests: "tests/core/election_test.ts",
  },
  {
    bug: "terms ignore the wall clock",
    changes: [{ of: "nextTerm", instead: "(real, self) => self.terms.seen + 1" }],
    byTests: "tests/core/election_test.ts",
  },
  {
    bug: "terms are not released",
    changes: [{ of: "queueRelease", instead: "() => {}" }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a release is never resent",
    changes: [{ of: "repeatReleases", instead: "() => {}" }],
    byTests: "tests/core/election_test.ts",
  },
  {
    bug: "a member that closes keeps the lead",
    changes: [{ of: "stepDown", instead: "() => {}" }],
    byTests: "tests/core/closing_test.ts",
  },
  {
    bug: "the view of a leader that leaves is not cleared",
    changes: [{ of: "endCandidacy", without: ["show"] }],
  },
  {
    bug: "a leader that leaves office keeps its candidacy",
    changes: [{ of: "endCandidacy", without: ["candidacies", "delete"] }],
    byTests: "tests/core/leadership_test.ts",
  },
  {
    bug: "no hold-off follows a preemption",
    changes: [{ of: "findHeavier", without: ["heldBackUntil"] }],
    byTests: "tests/protocol/sweeps/preemption_slow_test.ts",
  },
  {
    bug: "the lead is handed to a heavier member that has just joined",
    changes: [{ of: "findHeavier", without: ["aliveSince"] }],
    byTests: "tests/protocol/sweeps/preemption_slow_test.ts",
  },
  {
    bug: "nobody stands",
    changes: [{ of: "considerStanding", instead: "() => {}" }],
    byTests: "tests/core/election_test.ts",
  },
  {
    bug: "a stalled or closing member stands",
    changes: [{ of: "isEligible", instead: "(real, self) => self.context.config.eligible" }],
    byTests: "tests/core/resignation_test.ts",
  },
  {
    bug: "a leader does not ask again",
    changes: [{
      of: "ask",
      in: "election/requests",
      instead: "(real, self, all) => leadIn(self) === undefined && real(self, all)",
    }],
  },
  {
    bug: "a leader asks only those voters whose turn it is to be pinged",
    changes: [{ of: "findTurns", instead: "(real, self, wanted) => real(self, { ...wanted, voters: false })" }, {
      of: "owesAnswer",
      instead: "(real, self, peer) => leadIn(self) === undefined && real(self, peer)",
    }],
    byTests: "tests/protocol/sweeps/scale_election_slow_test.ts",
  },
  {
    bug: "a leader with no voter to spare retries no faster before its lease ends",
    changes: [{ of: "nextLastRound", instead: "() => Infinity" }],
    byTests: "tests/core/last_rounds_test.ts",
  },
  {
    bug: "a leader retries no faster before it replaces a silent voter",
    changes: [{ of: "nextLastRound", instead: "(real, self, last) => real(self, last, Infinity)" }],
    byTests: "tests/protocol/witness/two_voters_slow_test.ts",
  },
  {
    bug: "the faster retries go on when no answer can come in time",
    changes: [{ of: "soonestAnswer", instead: "() => 0" }],
    byTests: "tests/core/last_rounds_test.ts",
  },
  {
    bug: "the round trips to distant non-voters stop the faster retries",
    changes: [{ of: "soonestAnswer", without: ["latestTrip"] }],
    byTests: "tests/core/last_rounds_test.ts",
  },
  {
    bug: "a leader adds a voter that would give it no vote",
    changes: [{ of: "ignoresLeader", instead: "() => false" }],
    byTests: "tests/core/returning_pod_test.ts",
  },
  {
    bug: "a leader with a voter to spare retries faster too",
    changes: [{ of: "overdueAt", without: ["isQuorum"] }],
    byTests: "tests/core/last_rounds_test.ts",
  },
  {
    bug: "a slow voter gets the faster retries",
    changes: [{ of: "overdueAt", without: ["isSlow"] }],
    byTests: "tests/core/last_rounds_test.ts",
  },
  {
    bug: "an answer that may wait for a heartbeat is overdue as soon as an urgent one",
    changes: [{
      of: "overdueAt",
      instead: "(real, self, voter, wait) => real({ ...self, askedAt: Infinity }, voter, wait)",
    }],
    byTests: "tests/protocol/witness/two_voters_slow_test.ts",
  },
  {
    bug: "leader hints are not relayed",
    changes: [{ of: "sayLeader", instead: "() => undefined" }],
    byTests: "tests/protocol/sweeps/scale_election_slow_test.ts",
  },
  {
    bug: "send times are never pruned",
    changes: [{ of: "openRequest", without: ["delete"] }],
  },
  {
    bug: "a new process inherits its predecessor's leader status",
    changes: [{ of: "recordOf", instead: "(real, self, peer) => self.records.get(peer) ?? real(self, peer)" }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a leadership that is over is followed again",
    changes: [{ of: "follow", without: ["endedTerm"] }],
    byTests: "tests/core/leadership_test.ts",
  },
  {
    bug: "the same report of a leader counts repeatedly",
    changes: [{ of: "follow", without: ["leading", "beat", "term"] }],
    byTests: "tests/protocol/sweeps/scale_election_slow_test.ts",
  },
  {
    bug: "a silent leader is never forgotten",
    changes: [{
      of: "review",
      in: "election/review",
      instead: "(real, self, anew) => { if (self.leader) self.leader.until = Infinity; real(self, anew); }",
    }],
  },
  {
    bug: "a far-future term is accepted",
    changes: [{ of: "isAbsurd", instead: "() => false" }],
    byTests: "tests/core/far_clocks_test.ts",
  },
  {
    bug: "a promise is known by its epoch alone, without the voter's boot",
    changes: [{
      of: "acknowledge",
      instead:
        "(real, self, address, told) => real(self, address, { ...told, boot: self.proposer.acknowledgements.get(address)?.boot ?? told.boot })",
    }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a stalled member goes on",
    changes: [{ of: "setStalled", instead: "() => {}" }],
    byTests: "tests/core/election_test.ts",
  },
  {
    bug: "a term that was given up is minted again",
    changes: [{ of: "nextTerm", instead: "(real, self) => Math.max(self.terms.seen, Math.floor(self.context.wall))" }],
    byTests: "tests/core/far_clocks_test.ts",
  },
  {
    bug: "a lease allows for 1 % of drift, whatever the option says",
    changes: [{ of: "leaseLength", instead: "(real, timeout, drift) => real(timeout, Math.min(drift, 0.01))" }],
    byTests: "tests/core/voter_set_test.ts",
  },
];
