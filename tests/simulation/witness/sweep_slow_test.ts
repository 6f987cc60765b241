import { assertEquals } from "@std/assert";
import { measureScene } from "../../support/simulate/fleet/measure.ts";
import { FLEET_SCENES } from "../../support/simulate/fleet/scenes.ts";
import { FIRST_SEED_WITH_HOSTS, FIRST_SEED_WITH_PROOFS } from "../../support/simulate/world/witness_plan.ts";
import { testFleet, testSweep } from "./parts.ts";

// Many more are in sweep_nightly_test.ts.
testSweep("seeds", 0, 8);
testSweep("walks", 0, 20);
testSweep("walks", 0, 20, FIRST_SEED_WITH_PROOFS);
testSweep("seeds", 0, 12, FIRST_SEED_WITH_HOSTS);
testSweep("walks", 0, 20, FIRST_SEED_WITH_HOSTS);
testFleet(1);

Deno.test("a scene reports each bound that it misses", () => {
  const scene = FLEET_SCENES.find(({ name }) => name === "Of 2, the leader dies")!;
  for (const bounds of [{ median: 100 }, { worst: 100 }, { perLeader: 5000 }]) {
    assertEquals(measureScene({ ...scene, bounds }, [0]).missed.length, 1, JSON.stringify(bounds));
  }
});
