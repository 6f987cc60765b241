/**
 * Bugs in how a candidacy ends.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const CANDIDACIES: readonly Mutant[] = [
  {
    bug: "a candidacy outlives a lease",
    changes: [{ of: "endLapsedLease", without: ["isOutdated"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a named candidacy outlives a lease",
    changes: [{ of: "review", in: "named/bids", without: ["isOutdated"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a candidacy goes on without its own vote",
    changes: [{ of: "endLapsedLease", without: ["votes", "isVoteFree"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a candidacy goes on while stalled",
    changes: [{ of: "setStalled", without: ["stepBack"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a candidacy goes on while closing",
    changes: [{ of: "withdraw", without: ["stepBack"] }, { of: "standDown", without: ["stepBack"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a named candidacy goes on while stalled or closing",
    changes: [{ of: "giveUp", swap: ["makeWay", "void"] }],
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
    changes: [{ of: "endCandidacy", without: ["claimed", "told"] }],
    byTests: "tests/core/candidacy_end_test.ts",
  },
  {
    bug: "a named term is released only to voters that granted it",
    changes: [{
      of: "end",
      in: "named/bids",
      instead:
        "(real, self, made, ...rest) => { for (const peer of made.claimed.keys()) if (!made.granted.has(peer.address)) made.claimed.delete(peer); real(self, made, ...rest); }",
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
