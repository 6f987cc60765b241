/**
 * Bugs in saving and restoring votes.
 *
 * @module
 */

import type { Mutant } from "./mutant.ts";

const byTests = "tests/core/durability_test.ts";

export const DURABILITY: readonly Mutant[] = [
  { bug: "saved votes are not restored", changes: [{ of: "restoreVote", instead: "() => {}" }], byTests },
  {
    bug: "the saved term is not restored",
    changes: [{
      of: "loadState",
      instead: "(real, self, { saved }) => real(self, { saved: saved && { ...saved, term: 0 } })",
    }],
    byTests,
  },
  { bug: "a vote is sent before it is saved", changes: [{ of: "requireSave", without: ["isUrgent"] }], byTests },
  { bug: "a saved quarantine is skipped", changes: [{ of: "takeSnapshot", swap: ["max", "min"] }], byTests },
  {
    bug: "a saved promise is cut short by a clock jump",
    changes: [{ of: "noteClocks", swap: ["max", "min"] }],
    byTests,
  },
  {
    bug: "a leader waits for a heartbeat before it asks a restarted voter",
    changes: [{ of: "noteVoting", instead: "() => {}" }],
    byTests: "tests/protocol/sweeps/changeover_test.ts",
  },
  {
    bug: "a restarted voter gets only one batch of claims in each round",
    changes: [{ of: "hasClaimsToSend", instead: "() => false" }],
    byTests: "tests/protocol/sweeps/changeover_test.ts",
  },
];
