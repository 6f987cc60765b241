/** Rolls from the oldest and the newest release that have witnesses and jobs. */

import { testWitnessRolls } from "./rolls.ts";

await testWitnessRolls("slow");
