import { FIRST_SEED_WITH_HOSTS, FIRST_SEED_WITH_PROOFS } from "../../../../support/simulate/world/witness_plan.ts";
import { testFleet, testIslands, testSweep } from "./parts.ts";

// Many more are in sweep_nightly_test.ts.
testSweep("seeds", 0, 8);
testSweep("walks", 0, 20);
testSweep("walks", 0, 20, FIRST_SEED_WITH_PROOFS);
testSweep("seeds", 0, 12, FIRST_SEED_WITH_HOSTS);
testSweep("walks", 0, 20, FIRST_SEED_WITH_HOSTS);
testIslands(0, 8);
testFleet(1);
