/** Rolls from the oldest and the newest release that have today's wire format. */

import { testRolls } from "./rolls.ts";

await testRolls("slow");
