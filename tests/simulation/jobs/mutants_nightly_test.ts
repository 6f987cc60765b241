import { assertEquals } from "@std/assert";
import { JOBS } from "../mutants/jobs.ts";
import { simulateWith } from "../mutants/plant.ts";

/** The real jobs pass this many seeds in the long sweep. */
const SEEDS = 400;

for (const { bug, changes, first, check } of JOBS) {
  Deno.test(`seeds with jobs find: ${bug}`, async () => {
    const found = await simulateWith(changes, { first, count: SEEDS, only: "jobs", check });
    assertEquals(found?.check, check, `not found by ${SEEDS} seeds`);
    console.log(`  found by seed ${found!.seed}: ${found!.text}`);
  });
}
