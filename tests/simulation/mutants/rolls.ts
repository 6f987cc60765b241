/**
 * Bugs in rolls, which list the elections that each member stands in and leads.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const ROLLS: readonly Mutant[] = [
  {
    bug: "an early page is applied across the gap",
    changes: [{ of: "takeRoll", without: ["message", "since", "known", "early"] }],
    byTests: "tests/core/roll_order_test.ts",
  },
  {
    bug: "an early page is thrown away",
    changes: [{ of: "takeRoll", without: ["early", "set"] }],
    byTests: "tests/core/roll_order_test.ts",
  },
  {
    bug: "an old page undoes a newer one",
    changes: [{
      of: "takeRoll",
      instead:
        "(real, self, peer, page) => { const roll = rollOf(self, peer.boot); roll.known = Math.min(roll.known, page.since); real(self, peer, page); }",
    }],
    byTests: "tests/core/roll_order_test.ts",
  },
  {
    bug: "a whole roll keeps the entries of the one before",
    changes: [{ of: "applyRoll", without: ["clear"] }],
    byTests: "tests/core/roll_order_test.ts",
  },
  {
    bug: "a roll may name a term from the far future",
    changes: [{ of: "takeEntry", without: ["isAbsurd"] }],
    byTests: "tests/core/roll_order_test.ts",
  },
  {
    bug: "a roll entry is measured in characters",
    changes: [{ of: "textBytes", in: "message/size", instead: "(real, text) => text.length" }],
    byTests: "tests/wire/size_test.ts",
  },
  {
    bug: "a roll entry is read without its term",
    changes: [{ of: "readEntry", in: "wire/roll", instead: "(real, ...from) => ({ ...real(...from), term: 0 })" }],
    byTests: "tests/wire/wire_test.ts",
  },
];
