/**
 * Bugs in election lists, which list the elections that each member stands in and leads.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

export const LISTS: readonly Mutant[] = [
  {
    bug: "an early page is applied across the gap",
    changes: [{ of: "takeList", without: ["message", "since", "known", "early"] }],
    byTests: "tests/core/list_order_test.ts",
  },
  {
    bug: "an early page is thrown away",
    changes: [{ of: "takeList", without: ["early", "set"] }],
    byTests: "tests/core/list_order_test.ts",
  },
  {
    bug: "an old page undoes a newer one",
    changes: [{
      of: "takeList",
      instead:
        "(real, self, peer, page) => { const list = listOf(self, peer.boot); list.known = Math.min(list.known, page.since); real(self, peer, page); }",
    }],
    byTests: "tests/core/list_order_test.ts",
  },
  {
    bug: "a whole election list keeps the entries of the one before",
    changes: [{ of: "applyList", without: ["clear", "election"] }],
    byTests: "tests/core/list_order_test.ts",
  },
  {
    bug: "an election list may name a term from the far future",
    changes: [{ of: "takeEntry", without: ["isAbsurd"] }],
    byTests: "tests/core/list_order_test.ts",
  },
  {
    bug: "an election list entry is measured in characters",
    changes: [{ of: "textBytes", in: "message/size", instead: "(real, text) => text.length" }],
    byTests: "tests/wire/size_test.ts",
  },
  {
    bug: "an election list entry is read without its term",
    changes: [{
      of: "readEntry",
      in: "wire/election_list",
      instead: "(real, ...from) => ({ ...real(...from), term: 0 })",
    }],
    byTests: "tests/wire/wire_test.ts",
  },
];
