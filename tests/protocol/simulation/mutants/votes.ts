/**
 * Bugs in voters: what they promise, to which candidate, and when they may vote again.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const VOTES: readonly Mutant[] = [
  {
    bug: "any candidate regains a vote as if it were in office",
    changes: [{
      of: "refusalOf",
      instead: "(real, self, from, known, claim) => real(self, from, known, { ...claim, inOffice: true })",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a second candidate gets the vote that the first one has",
    changes: [{
      of: "isHeldAgainst",
      instead: "(real, self, from, claim) => from === self.context.config.boot && real(self, from, claim)",
    }],
  },
  {
    bug: "a successor does not get the vote that was released to it",
    changes: [{ of: "isHeldAgainst", without: ["isReleasedTo"] }],
    byTests: "tests/core/voter_test.ts",
  },
  {
    bug: "a term that is over is granted again after a lapse",
    changes: [{ of: "nextTerm", instead: "(real, self) => Math.max(self.terms.seen, 1)" }, {
      of: "refusalOf",
      without: ["floorTerm", "promisedTerm"],
    }],
  },
  {
    bug: "a claim of an old term is granted",
    changes: [{ of: "refusalOf", without: ["floorTerm", "promisedTerm"] }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a late claim for a released term is granted",
    changes: [{ of: "noteEnd", instead: "() => {}" }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "another process gets the vote under an already granted term",
    changes: [{
      of: "grant",
      instead:
        "(real, self, from, known, claim) => { const state = self.acceptor.states.get(claim.election); if (state?.holder) state.holder = { boot: from, epoch: known.epoch }; else real(self, from, known, claim); }",
    }],
  },
  {
    bug: "a successor takes the vote of any term",
    changes: [{
      of: "isReleasedTo",
      instead: "(real, self, { holder }, { succeeds }) => holder !== undefined && succeeds !== undefined",
    }],
    byTests: "tests/core/voter_test.ts",
  },
  {
    bug: "a member gives its own term's vote to a successor before it has left office",
    changes: [{
      of: "isReleasedTo",
      instead: "(real, self, { holder }, { succeeds }) => holder?.boot === self.context.config.boot",
    }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "any member can release a vote",
    changes: [{
      of: "release",
      instead:
        "(real, self, from, election) => real(self, stateIn(self, election).holder?.boot ?? from, election, Infinity)",
    }],
  },
  {
    bug: "a voter votes for itself, whoever has the vote",
    changes: [{
      of: "isHeldAgainst",
      instead: "(real, self, from, claim) => from !== self.context.config.boot && real(self, from, claim)",
    }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "a self-vote skips the check for the current holder",
    changes: [{ of: "voteForSelf", without: ["isHeldAgainst"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  { bug: "a voter that restarts votes at once", changes: [{ of: "isQuarantined", instead: "() => false" }] },
  {
    bug: "the quarantine lasts only the member's own timeout",
    changes: [{ of: "quarantineLength", instead: "(real, { timeout }) => timeout" }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "the quarantine ends when all voters are idle, though it is not until-idle",
    changes: [{ of: "shortenQuarantine", without: ["hasVotes", "until-idle", "isAll"] }],
    byTests: "tests/protocol/sweeps/forgotten_promises_slow_test.ts",
  },
  {
    bug: "the quarantine ends when a single voter is idle",
    changes: [{ of: "shortenQuarantine", swap: ["every", "some"] }],
    byTests: "tests/core/voter_test.ts",
  },
  {
    bug: "the quarantine ends when all voters are idle, though others stand, too",
    changes: [{ of: "shortenQuarantine", without: ["isAll"] }],
    byTests: "tests/core/vote_guards_test.ts",
  },
  {
    bug: "the quarantine ends though a voter is not there",
    changes: [{ of: "shortenQuarantine", without: ["isComplete"] }],
    byTests: "tests/core/voter_lists_test.ts",
  },
  {
    bug: "a member calls itself idle while it leads",
    changes: [{ of: "isIdle", instead: "(real, self) => self.proposer.candidacies.size > 0 || real(self)" }],
  },
  { bug: "every member reports itself idle", changes: [{ of: "isIdle", instead: "() => true" }] },
  {
    bug: "a voter is idle though somebody may lead by its vote",
    changes: [{ of: "isIdle", without: ["elections", "expiresAt"] }],
  },
  { bug: "an epoch is used again", changes: [{ of: "nextEpoch", instead: "(real, self) => self.acceptor.epoch = 1" }] },
  {
    bug: "support that has lapsed goes on in its epoch",
    changes: [{
      of: "support",
      instead:
        "(real, self, from, request) => { const known = self.acceptor.supports.get(from); const epoch = known?.epoch; const now = real(self, from, request); if (now?.epoch && epoch) now.epoch = epoch; return now; }",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a duplicate request extends the promise",
    changes: [{
      of: "support",
      instead:
        "(real, self, from, request) => { const known = self.acceptor.supports.get(from); if (known?.sequence === request.sequence) known.expiresAt = self.context.now + self.context.config.timeout; return real(self, from, request); }",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "support ends earlier than promised",
    changes: [{
      of: "support",
      instead:
        "(real, self, from, request) => { const known = real(self, from, request); if (known?.epoch && from !== self.context.config.boot) known.expiresAt -= self.context.config.timeout / 2; return known; }",
    }],
  },
  {
    bug: "a member that is removed loses the support that it was promised",
    changes: [{
      of: "reviewVote",
      instead:
        "(real, self) => { for (const [boot, known] of self.lease.acceptor.supports) if (boot !== self.context.config.boot && !self.membership.byBoot.has(boot)) known.expiresAt = -Infinity; real(self); }",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "nobody ever gets a vote",
    changes: [{ of: "refusalOf", instead: "() => 'held'" }],
    byTests: "tests/core/voter_test.ts",
  },
  {
    bug: "a voter answers no request",
    changes: [{ of: "takeRequest", instead: "() => undefined" }],
    byTests: "tests/core/voter_test.ts",
  },
  {
    bug: "a voter grants a lease longer than it promises",
    changes: [{ of: "support", without: ["lease", "timeout"] }],
    byTests: "tests/core/voter_test.ts",
  },
  {
    bug: "a voter repeats an owed answer forever",
    changes: [{
      of: "owedAnswer",
      instead:
        "(real, self, peer) => { const answer = real(self, peer); recordOf(self, peer).awaitsAnswer = answer !== undefined; return answer; }",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "an outdated request is processed when it arrives late",
    changes: [{
      of: "support",
      instead:
        "(real, self, from, request) => { const known = self.acceptor.supports.get(from); return known && request.sequence < known.sequence ? known : real(self, from, request); }",
    }],
    byTests: "tests/core/support_test.ts",
  },
  {
    bug: "a leader does not regain a voter that has promised more to a loser",
    changes: [{ of: "refusalOf", without: ["inOffice", "undefined"] }],
    byTests: "tests/core/support_test.ts",
  },
];
