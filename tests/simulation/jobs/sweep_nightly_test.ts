import { STORE_FAULTS } from "../../support/simulate/jobs/store.ts";
import { QUICK_SEEDS, testSweep } from "./parts.ts";

const RARE = [
  ...STORE_FAULTS.map((kind) => `store ${kind}`),
  "flush",
  "repair",
  "paused runOnce",
  "cancel between attempts",
];

for (let part = 0; part < 4; part++) testSweep(QUICK_SEEDS + 100 * part, 100, RARE);
