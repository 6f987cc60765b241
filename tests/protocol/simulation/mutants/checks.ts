/**
 * Blatant bugs, each of which shows that one check of the simulator can fail.
 *
 * @module
 */

import { FIRST_SEED_WITH_DISKS } from "../../../../support/simulate/world/disks.ts";
import { FIRST_SEED_WITH_HOSTS, FIRST_SEED_WITH_ISLANDS } from "../../../../support/simulate/world/witness_plan.ts";
import type { Mutant } from "./mutant.ts";

export const CHECKS: readonly Mutant[] = [
  {
    bug: "no lead is ever rebalanced",
    changes: [{ of: "destinationOf", instead: "() => undefined" }],
    search: { only: "seeds", check: "balance" },
  },
  {
    bug: "no member yields to a peer with work",
    changes: [{ of: "goesBefore", instead: "() => false" }],
    search: { only: "seeds", check: "stakes" },
  },
  {
    bug: "a member with a disk starts without its votes and its term",
    changes: [
      { of: "restoreVote", instead: "() => {}" },
      { of: "loadState", instead: "(real, self, { saved }) => real(self, { saved: saved && { ...saved, term: 0 } })" },
    ],
    search: { from: FIRST_SEED_WITH_DISKS },
  },
  {
    bug: "claims and releases are repeated without waiting for answers",
    changes: [
      { of: "roomToStand", instead: "() => Infinity" },
      {
        of: "sendQueued",
        instead:
          "(real, self, hasAsked) => (real(self, hasAsked), self.windows.forEach((each) => (each.widen(), each.flights.splice(0))))",
      },
    ],
    search: { only: "seeds", check: "congestion" },
  },
  {
    bug: "voters never give their seats to a waiter",
    changes: [{ of: "answerNotice", instead: "(real, self, removal) => removal" }],
    search: { from: FIRST_SEED_WITH_ISLANDS, only: "seeds", check: "seats" },
  },
  {
    bug: "every set gets the wrong outage",
    changes: [{ of: "riskOf", instead: '(real, circumstances) => real(circumstances) ? undefined : "damped"' }],
    search: { from: FIRST_SEED_WITH_HOSTS, check: "recovery" },
  },
];
