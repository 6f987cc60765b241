/** Rolls from the releases between the oldest and the newest. */

import { testRolls, testWitnessRolls } from "./rolls.ts";

await testRolls("nightly");
await testWitnessRolls("nightly");
