import { check } from "./audit.ts";

for (let seed = 1; seed <= 300; seed++) {
  Deno.test(`seed ${seed}: every due firing runs, or is reported for a true reason`, () => check(seed));
}
