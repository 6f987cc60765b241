/**
 * Bugs with members that are removed from the list while they run.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const LISTING: readonly Mutant[] = [
  {
    bug: "a delisted member counts its own vote as that of a listed voter",
    changes: [{
      of: "rebuild",
      instead:
        "(real, listed) => { const self = listed.owner.voters; const { role } = self; if (role === 'outgoing') self.role = 'current'; real(listed); self.role = role; }",
    }],
    byTests: "tests/core/voter_lists_test.ts",
  },
  {
    bug: "a member does not notice that its list no longer names it",
    changes: [
      {
        of: "findSelf",
        instead: "(real, self, ...lists) => { real(self, ...lists); self.listing.isDelisted = false; }",
      },
      { of: "takeVoters", without: ["wasNamed"] },
    ],
    byTests: "tests/core/non_voters_test.ts",
  },
  {
    bug: "a voter grants a new claim of a delisted member",
    changes: [{ of: "isDelisted", instead: "() => false" }],
    byTests: "tests/core/voter_lists_test.ts",
  },
  {
    bug: "a member does not learn from the voters whether it is listed",
    changes: [{ of: "reviewListing", instead: "() => {}" }],
    byTests: "tests/core/non_voters_test.ts",
  },
];
