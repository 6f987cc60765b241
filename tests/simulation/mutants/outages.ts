/**
 * Bugs in the choice of voters and of their outage, and in who reads the record. They cost time, not safety.
 *
 * @module
 */

import { FIRST_SEED_WITH_HOSTS } from "../../support/simulate/world/witness_plan.ts";
import { seedsFrom } from "../../support/simulate/sweep.ts";
import type { Mutant } from "./mutant.ts";

const first = [...seedsFrom(FIRST_SEED_WITH_HOSTS, 40)];

export const OUTAGES: readonly Mutant[] = [
  {
    bug: "voters on one machine get the long outage",
    changes: [{ of: "isSettled", without: ["isSameMachine"] }],
    first,
  },
  { bug: "no set gets the long outage", changes: [{ of: "isSettled", instead: "() => false" }], first },
  {
    bug: "the voters are chosen without regard to their machines",
    changes: [{ of: "spreadVoters", instead: "(real, nominees, count) => nominees.slice(0, count)" }],
    first,
  },
  {
    bug: "new members count as settled",
    changes: [{ of: "isSettled", instead: "(real, voters, uptimes) => real(voters, uptimes, 0)" }],
    byTests: "tests/witness/outage_slow_test.ts",
  },
  {
    bug: "every voter reads for itself",
    changes: [{ of: "isReader", instead: "() => true" }],
    byTests: "tests/witness/reads_slow_test.ts",
  },
];
