import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { parseArguments } from "../../../../scripts/simulate.ts";
import { FIRST_SEED_WITH_JOBS } from "../../../../support/simulate/jobs/plan.ts";
import { outcomeOf } from "../../../../support/simulate/sweep.ts";
import { QUICK_SEEDS, testSweep } from "./parts.ts";

testSweep(0, QUICK_SEEDS);

async function traceOf(seed: number): Promise<string> {
  const lines: string[] = [];
  await outcomeOf(seed, false, { line: (...parts) => lines.push(parts.join(" ")), verbose: true });
  return lines.join("\n");
}

Deno.test("a seed with jobs replays exactly", async () => {
  const trace = await traceOf(FIRST_SEED_WITH_JOBS + 3);
  assertMatch(trace, /ELECTED in job:tick.*BEGINS tick/su);
  assertEquals(await traceOf(FIRST_SEED_WITH_JOBS + 3), trace);
});

Deno.test("the page refuses a seed with jobs", () => {
  assertThrows(() => parseArguments(["--ui", "--seed", `${FIRST_SEED_WITH_JOBS}`]), RangeError, "a seed with jobs");
});
