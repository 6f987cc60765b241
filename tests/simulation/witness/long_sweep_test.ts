import { testFleet, testSweep } from "./parts.ts";

for (let part = 0; part < 4; part++) {
  testSweep("seeds", 10 + 50 * part, 50);
  testSweep("walks", 30 + 200 * part, 200);
}
testFleet(20);
