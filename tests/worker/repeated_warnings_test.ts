import { assertEquals } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { Warnings } from "../../src/worker/diagnostics/warnings.ts";

/** Returns a member's warnings, and a function that lists when a problem that occurs every 30 s is logged. */
function watched() {
  let lines = 0;
  const warnings = new Warnings({ timeout: 1000 }, 0, () => lines++);
  const loggedAt = (from: number, until: number): number[] => {
    const times: number[] = [];
    for (let now = from; now < until; now += 30_000) {
      const before = lines;
      warnings.refuted(false, now);
      if (lines > before) times.push(now);
    }
    return times;
  };
  return { warnings, loggedAt };
}

Deno.test("a lasting problem is reported once, and again after a quiet minute", () => {
  const { loggedAt } = watched();
  assertEquals(loggedAt(0, 1_290_000), [0]);
  assertEquals(loggedAt(1_320_000, 1_500_000), [1_320_000]);
});

Deno.test("a warning that a flood of others holds back is given at the next occurrence", () => {
  const { warnings, loggedAt } = watched();
  for (let port = 1; port <= LIMITS.warnings.atOnce; port++) {
    warnings.refused({ reason: "bad-seal" }, `127.0.0.1:${port}`, 600_000);
  }
  assertEquals(loggedAt(600_000, 700_000), [630_000]);
});
