import { assertEquals } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { RecentProblems } from "../../src/worker/diagnostics/recent_problems.ts";

/** Returns the times of the warnings about a problem that occurs every 30 s. */
function warningsOf(problems: RecentProblems, from: number, until: number): number[] {
  const times: number[] = [];
  for (let now = from; now < until; now += 30_000) if (problems.isNews("a", now)) times.push(now);
  return times;
}

Deno.test("a lasting problem is reported once, and again after a quiet minute", () => {
  const problems = new RecentProblems(0);
  assertEquals(warningsOf(problems, 0, 1_290_000), [0]);
  assertEquals(warningsOf(problems, 1_320_000, 1_500_000), [1_320_000]);
});

Deno.test("a warning that a flood of others holds back is given at the next occurrence", () => {
  const problems = new RecentProblems(0);
  for (let index = 0; index < LIMITS.warnings.atOnce; index++) problems.isNews(`stranger ${index}`, 600_000);
  assertEquals(warningsOf(problems, 600_000, 700_000), [630_000]);
});
