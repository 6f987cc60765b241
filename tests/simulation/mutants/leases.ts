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
      of: "noteBacking",
      instead:
        "(real, self, address, word) => { const known = self.asking.backings.get(address); if (known?.epoch === word.epoch) Object.assign(known, word); return real(self, address, word); }",
    }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "clock drift is ignored",
    changes: [{ of: "leaseLength", instead: "(real, timeout) => timeout" }],
    byTests: "tests/core/lease_test.ts",
  },
  {
    bug: "the lease counts from the newest promise",
    changes: [{ of: "leaseFrom", instead: "(real, times, quorum) => real(times, Math.min(1, quorum))" }],
  },
  {
    bug: "a promise counts from when its answer comes",
    changes: [{
      of: "takeAnswer",
      instead:
        "(real, self, peer, from, answer) => { const sent = self.asking.sent.get(answer.sequence); if (sent) Object.assign(sent, { now: self.context.now, wall: self.context.wall }); real(self, peer, from, answer); }",
    }],
  },
  {
    bug: "any answer counts as an answer to the newest request",
    changes: [{
      of: "takeAnswer",
      instead:
        "(real, self, peer, from, answer) => real(self, peer, from, { ...answer, sequence: self.asking.sequence })",
    }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a late answer revives an ended promise",
    changes: [{ of: "noteBacking", without: ["known", "undefined", "word", "sequence"] }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a vote from an ended epoch counts",
    changes: [{ of: "isBacked", instead: "(real, self, { granted }, address) => granted.has(address)" }],
  },
  {
    bug: "support without a vote counts",
    changes: [{ of: "isBacked", instead: "(real, self, candidacy, address) => self.asking.backings.has(address)" }],
  },
  {
    bug: "quorum from live members",
    changes: [{
      of: "quorum",
      instead:
        "(real, self) => { const needed = real(self); const live = self.membership.voters.items.filter((peer) => peer.alive).length + 1; return { named: Math.min(needed.named, Math.floor(live / 2) + 1), all: Math.min(needed.all, Math.floor(live / 2) + 1) }; }",
    }],
  },
  {
    bug: "one vote less than a quorum is enough",
    changes: [{
      of: "quorum",
      instead: "(real, self) => ({ named: Math.max(1, real(self).named - 1), all: Math.max(1, real(self).all - 1) })",
    }],
  },
  {
    bug: "known voters beyond the cluster size are not counted",
    changes: [{
      of: "electorateSize",
      instead:
        "(real, self) => { const { size } = self.electorate; const { named, all } = real(self); return Number.isFinite(size) ? { named: Math.min(named, size), all: Math.min(all, size) } : { named, all }; }",
    }],
    byTests: "tests/core/electorate_test.ts",
  },
  {
    bug: "votes of delisted voters count toward the quorum",
    changes: [{ of: "findCounting", without: ["leaving", "sentAt", "named"] }],
    byTests: "tests/core/electorate_test.ts",
  },
  {
    bug: "the votes of members outside the voter set count",
    crowd: true,
    changes: [
      {
        of: "findCounting",
        instead:
          "(real, self, candidacy) => { real(self, candidacy); for (const [address] of candidacy.granted) { const peer = self.membership.peers.get(address); const sentAt = peer && !peer.voter ? countedFrom(self, candidacy, address) : undefined; if (sentAt) { candidacy.counting.named.push(sentAt); candidacy.counting.all.push(sentAt); } } }",
      },
      { of: "round", in: "core/heartbeat", without: ["voter"] },
      { of: "obstacleFor", without: ["votes"] },
    ],
  },
  {
    bug: "a candidate counts its own vote, although it has none",
    crowd: true,
    changes: [
      {
        of: "findCounting",
        instead:
          "(real, self, candidacy) => { const { electorate } = self.membership; const { votes } = electorate; electorate.votes = true; real(self, candidacy); electorate.votes = votes; }",
      },
      { of: "supportSelf", without: ["electorate", "votes"] },
    ],
  },
  {
    bug: "an unelected candidacy outlives both its lease and its own vote",
    changes: [{
      of: "endLapsedLease",
      instead: "(real, self) => self.candidacy?.elected === true ? real(self) : undefined",
    }],
  },
  {
    bug: "a late tick does not end the lapsed lease first",
    changes: [{
      of: "endLapsedLease",
      instead: "(real, self) => self.candidacy?.elected === true ? undefined : real(self)",
    }],
  },
  {
    bug: "a suspension goes unnoticed",
    changes: [{
      of: "openRequest",
      instead: "(real, self) => Object.assign(real(self), { wall: self.context.wall + 1e9 })",
    }],
    byTests: "tests/core/leadership_test.ts",
  },
  {
    bug: "terms ignore those that were seen",
    changes: [{ of: "nextTerm", instead: "(real, self) => Math.floor(self.context.wall)" }],
    first: [6],
  },
  {
    bug: "terms ignore the wall clock",
    changes: [{ of: "nextTerm", instead: "(real, self) => self.seenTerm + 1" }],
    byTests: "tests/core/election_test.ts",
  },
  {
    bug: "terms are not released",
    changes: [{ of: "sendRelease", instead: "() => {}" }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a release is never resent",
    changes: [{ of: "repeatReleases", instead: "() => {}" }],
    byTests: "tests/core/election_test.ts",
  },
  {
    bug: "a member that closes keeps the lead",
    changes: [{ of: "withdraw", instead: "() => {}" }],
    byTests: "tests/core/closing_test.ts",
  },
  {
    bug: "the view of a leader that leaves is not cleared",
    changes: [{
      of: "leaveOffice",
      instead:
        "(real, self, ...how) => { const { effects } = self.context; const before = effects.length; real(self, ...how); const at = effects.findIndex((effect, place) => place >= before && effect.kind === 'view'); if (at >= 0) effects.splice(at, 1); }",
    }],
  },
  {
    bug: "a leader that leaves office keeps its candidacy",
    changes: [{ of: "endCandidacy", without: ["self", "candidacy", "undefined"] }],
    byTests: "tests/core/leadership_test.ts",
  },
  {
    bug: "no hold-off follows a preemption",
    changes: [{ of: "findHeavier", without: ["heldBackUntil"] }],
    byTests: "tests/sweeps/preemption_test.ts",
  },
  {
    bug: "the lead is handed to a heavier member that has just joined",
    changes: [{ of: "findHeavier", without: ["aliveSince"] }],
    byTests: "tests/sweeps/preemption_test.ts",
  },
  { bug: "nobody stands", changes: [{ of: "considerStanding", instead: "() => {}" }], first: [6] },
  {
    bug: "a stalled or closing member stands",
    changes: [{ of: "isEligible", instead: "(real, self) => self.context.config.eligible" }],
    byTests: "tests/core/resignation_test.ts",
  },
  {
    bug: "a leader does not ask again",
    changes: [{
      of: "ask",
      instead: "(real, self, all) => self.candidacy?.elected === true ? false : real(self, all)",
    }],
  },
  {
    bug: "a leader asks only those voters whose turn it is to be pinged",
    changes: [
      { of: "findTurns", instead: "(real, self, wanted) => real(self, { ...wanted, voters: false })" },
      { of: "owesVote", instead: "(real, self, candidacy, peer) => !candidacy.elected && real(self, candidacy, peer)" },
    ],
    byTests: "tests/sweeps/scale_election_test.ts",
  },
  {
    bug: "leader hints are not relayed",
    crowd: true,
    changes: [{ of: "sayLeader", instead: "() => undefined" }],
    byTests: "tests/sweeps/scale_election_test.ts",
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
    byTests: "tests/sweeps/scale_election_test.ts",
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
    changes: [{ of: "isBacked", without: ["boot"] }, { of: "isGranted", without: ["boot"] }],
    byTests: "tests/core/leftovers_test.ts",
  },
  {
    bug: "a stalled member goes on",
    changes: [{ of: "setStalled", instead: "() => {}" }],
    byTests: "tests/core/election_test.ts",
  },
  {
    bug: "a term that was given up is minted again",
    changes: [{ of: "nextTerm", instead: "(real, self) => Math.max(self.seenTerm, Math.floor(self.context.wall))" }],
    byTests: "tests/core/far_clocks_test.ts",
  },
  {
    bug: "a lease allows for 1 % of drift, whatever the option says",
    changes: [{ of: "leaseLength", instead: "(real, timeout, drift) => real(timeout, Math.min(drift, 0.01))" }],
    first: [82, 128, 173],
  },
];
