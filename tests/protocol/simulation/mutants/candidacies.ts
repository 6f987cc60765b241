/**
 * Bugs in how a candidacy ends.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const CANDIDACIES: readonly Mutant[] = [
  {
    bug: "a candidacy outlives a lease",
    changes: [{ of: "reviewCandidacy", without: ["isOutdated"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a named candidacy outlives a lease",
    changes: [{ of: "reviewLeases", without: ["isOutdated"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a candidacy goes on without its own vote",
    changes: [{ of: "reviewCandidacy", without: ["votes", "isVoteFree"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a candidacy goes on while stalled",
    changes: [{
      of: "setStalled",
      instead:
        "(real, self, stalled) => candidacyIn(self)?.elected === false ? self.stalled = stalled : real(self, stalled)",
    }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a candidacy goes on while closing",
    changes: [{
      of: "stepDown",
      instead:
        "(real, self, ...how) => candidacyIn(self)?.elected === false ? self.closing = true : real(self, ...how)",
    }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a named candidacy goes on while stalled or closing",
    changes: [{ of: "standDown", swap: ["stepBack", "void"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a stalled member stands again",
    changes: [{ of: "mayLead", without: ["stalled"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a closing member stands again",
    changes: [{ of: "mayLead", without: ["closing"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a term is released only to voters that are alive",
    changes: [{
      of: "releaseTerm",
      instead: "(real, self, released, claimed) => real(self, released, claimed.filter((peer) => peer.alive))",
    }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a named term is released only to voters that granted it",
    changes: [{
      of: "finish",
      instead:
        "(real, self, candidacy, ending) => { const { claimed } = participationIn(self, candidacy.election); for (const peer of claimed.keys()) if (!candidacy.granted.has(peer.address)) claimed.delete(peer); real(self, candidacy, ending); }",
    }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a named term is minted twice",
    changes: [{ of: "leastNamedTerm", instead: "() => 0" }],
    byTests: "tests/core/voter_lists_test.ts",
  },
  {
    bug: "a process stands with the same term each time",
    changes: [{ of: "nextTerm", instead: "(real, self, election) => self.onlyTerm ??= real(self, election)" }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
];
