import { FIRST_SEED_WITH_HOSTS, FIRST_SEED_WITH_PROOFS } from "../../../../support/simulate/world/witness_plan.ts";
import { testFleet, testIslands, testSweep } from "./parts.ts";

for (let part = 0; part < 4; part++) {
  testSweep("seeds", 8 + 50 * part, 50);
  testSweep("walks", 20 + 200 * part, 200);
}
testSweep("seeds", 0, 50, FIRST_SEED_WITH_PROOFS);
testSweep("walks", 20, 200, FIRST_SEED_WITH_PROOFS);
testSweep("seeds", 12, 100, FIRST_SEED_WITH_HOSTS);
testSweep("walks", 20, 200, FIRST_SEED_WITH_HOSTS);
testIslands(8, 150);
testFleet(20);
