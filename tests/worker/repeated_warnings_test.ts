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

/** Returns a member's warnings, and a function that lists the lines since its last call, without their texts. */
function logged() {
  const lines = [];
  const warnings = new Warnings({ timeout: 1000 }, 0, ({ line: [level, event, , fields] }) => {
    lines.push([level, event, ...Object.values(fields)].join(" "));
  });
  return { warnings, taken: () => lines.splice(0) };
}

Deno.test("each overflow is a problem of its own, whoever has sent the messages", () => {
  const { warnings, taken } = logged();
  for (const [reason, source] of [["backlog", "a"], ["backlog", "b"], ["unsent"]]) {
    warnings.dropped(reason, source, null, 0);
  }
  assertEquals(taken(), ["warn datagrams-failed backlog", "warn datagrams-failed unsent"]);
});

Deno.test("a mismatch is reported once for each kind and address", () => {
  const { warnings, taken } = logged();
  for (const [what, source] of [["unlisted", "a"], ["unlisted", "a"], ["witness", "a"], ["unlisted", "b"]]) {
    warnings.mismatch({ what, member: { id: "m", source } }, 0);
  }
  assertEquals(taken(), ["warn configuration a", "warn configuration a", "warn configuration b"]);
});

Deno.test("a pause is blamed for a lost lead from half a timeout on, and not again at once", () => {
  const { warnings, taken } = logged();
  for (const lateness of [499, 500, 900]) warnings.expired(lateness, 0);
  assertEquals(taken(), ["warn configuration 500"]);
});
