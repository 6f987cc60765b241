import { check } from "./audit.ts";

// These seeds are quick to play, and have 20, 120 and 200 schedules.
for (const seed of [12, 68, 54]) {
  Deno.test(`seed ${seed}: every due firing runs, or is reported for a true reason`, () => check(seed));
}
