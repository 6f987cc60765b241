import { assertEquals } from "@std/assert";
import { outcomeOf } from "../../../../support/simulate/sweep.ts";
import { STORE_FAULTS } from "../../../../support/simulate/jobs/store.ts";
import { QUICK_SEEDS, testSweep } from "./parts.ts";

const RARE = [
  ...STORE_FAULTS.map((kind) => `store ${kind}`),
  "flush",
  "repair",
  "paused runOnce",
  "cancel between attempts",
];

for (let part = 0; part < 4; part++) testSweep(QUICK_SEEDS + 100 * part, 100, RARE);

Deno.test("a follower steps in as soon as it learns that its clock agrees with its leader's", async () => {
  assertEquals((await outcomeOf(5_000_862, false)).failure, undefined);
});
