/** What becomes of a firing for each way in which its run can end. */

import { assertEquals } from "@std/assert";
import { judgeRun } from "../../src/jobs/rules/endings.ts";

const RUN = { at: 0, startedAt: 0, duration: 5000, runner: "a", attempt: 1, token: 1, outcome: "running", error: null };
const ATTEMPT = { at: 0, isTriggered: false, number: 1, tally: { failures: 0, losses: 0, outages: 0 } };

// The result is the firing's state, the run's outcome, what the run counts as, and whether its time is kept for a wait.
// deno-fmt-ignore
const ENDINGS = [
  ["succeeded",        undefined,   "succeeded, succeeded, losses"],
  ["succeeded",        "cancel",    "succeeded, succeeded, losses"],
  ["failed",           undefined,   "waiting, failed, failures"],
  ["failed",           "hand-over", "waiting, failed, failures"],
  ["failed",           "cancel",    "cancelled, failed, losses"],
  ["aborted",          undefined,   "waiting, lost, losses"],
  ["aborted",          "hand-over", "waiting, lost"],
  ["aborted",          "cancel",    "cancelled, lost, losses"],
  ["store away",       undefined,   "waiting, lost, outages"],
  ["store away",       "hand-over", "waiting, lost, outages"],
  ["hindered",         undefined,   "waiting, lost, losses, timed"],
  ["hindered",         "hand-over", "waiting, lost, timed"],
  ["refused for good", undefined,   "given up, lost, losses, timed"],
  ["refused for good", "hand-over", "given up, lost, timed"],
  ["refused for good", "cancel",    "cancelled, lost, losses"],
  ["blocked",          undefined,   "waiting, lost, timed"],
  ["blocked",          "hand-over", "waiting, lost, timed"],
  ["blocked",          "cancel",    "cancelled, lost, losses"],
  ["awaited table",    undefined,   "waiting, lost, timed"],
];

Deno.test("each ending of a run counts against one limit at most", () => {
  for (const [kind, interruption, expected] of ENDINGS) {
    const ending = { kind, error: "broken", lockLimit: kind === "blocked" ? 300_000 : undefined };
    const ended = { run: RUN, attempt: ATTEMPT, ending, interruption, now: 5000 };
    const { state, run, tally, lostAt } = judgeRun(ended, { rerun: true, lossWait: 30_000 });
    const counted = Object.keys(tally).filter((name) => tally[name] > 0);
    const result = [state, run.outcome, ...counted, ...lostAt === 5000 ? ["timed"] : []].join(", ");
    assertEquals(result, expected, `${kind}, ${interruption}`);
    assertEquals(run.error, kind === "succeeded" ? null : "broken");
  }
});
