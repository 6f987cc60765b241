import { check } from "./audit.ts";

// These seeds have 1 and 3 schedules.
for (const seed of [15, 66]) {
  Deno.test(`seed ${seed}: every due firing runs, or is reported for a true reason`, () => check(seed));
}
