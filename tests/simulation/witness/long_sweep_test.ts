import { testFleet, testSweep } from "./parts.ts";

for (let part = 0; part < 4; part++) {
  testSweep("seeds", 8 + 50 * part, 50);
  testSweep("walks", 20 + 200 * part, 200);
}
testFleet(20);
