/** What a schedule counts and reports of firings that it skips, and of runs that overrun. */

import { assertEquals, assertStringIncludes } from "@std/assert";
import { LIMITS } from "../../src/base/limits.ts";
import { MISSED_AFTER } from "../../src/jobs/records/record.ts";
import { timeText } from "../../src/jobs/records/time_text.ts";
import { Firings } from "../../src/jobs/rules/firings.ts";
import { Starts } from "../../src/jobs/rules/starts.ts";
import { reportCatchUp, reportGap, reportSkip, watchOverrun } from "../../src/jobs/schedules/missed.ts";
import { VIRTUAL_EPOCH, VirtualClock } from "../../src/testing/virtual_clock.ts";

const MINUTE = 60_000;
const firings = new Firings("* * * * *");
const starts = new Starts(firings, "j", 0);
const minute = (n) => VIRTUAL_EPOCH + n * MINUTE;

function jobOf(trouble?) {
  const [clock, lines, texts, closing] = [new VirtualClock(1), [], [], new AbortController()];
  const warn = (event, text, fields) => (lines.push({ event, ...fields }), texts.push(text));
  const [host, counts] = [{ clock, over: closing.signal }, { skipped: 0, overruns: 0 }];
  return { name: "j", host, health: { trouble }, settings: {}, counts, warn, lines, texts, closing };
}

Deno.test("skipped and missed firings are counted outside pauses, and only up to a limit", () => {
  const [job, span] = [jobOf(), [minute(0), minute(7)]];
  const control = { pausedAt: minute(2), resumedAt: minute(4) };
  reportGap(job, span, firings, control);
  reportCatchUp(job, span, firings, control);
  assertEquals([job.counts.skipped, job.lines], [5, [
    { event: "firing-skipped", at: timeText(minute(1)), count: 2 },
    { event: "firing-skipped", at: timeText(minute(5)), count: 3 },
    { event: "job-catching-up", at: timeText(minute(1)), count: 5 },
  ]]);
  reportGap(job, [minute(0), minute(LIMITS.missedFirings + 1)], firings, {});
  assertEquals(job.counts.skipped, 5 + LIMITS.missedFirings);
});

Deno.test("a skipped firing is blamed only on what lasted until it was too late, or on a run that nearly did", () => {
  const tooLate = minute(1) + MISSED_AFTER;
  const halfway = minute(1) + MISSED_AFTER / 2;
  const ranUntil = (end) => ({ at: minute(0), startedAt: minute(0), duration: end - minute(0), attempt: 1 });
  const NOBODY = "no member could begin it";
  for (
    const [{ trouble, last = null, control = {}, ...settings }, cause] of [
      [{}, NOBODY],
      [{ last: ranUntil(tooLate) }, timeText(tooLate)],
      [{ last: ranUntil(tooLate - 1), trouble: { at: MINUTE, what: "was down" } }, "was down"],
      [{ last: ranUntil(halfway) }, timeText(halfway)],
      [{ last: ranUntil(halfway - 1) }, NOBODY],
      [{ last: ranUntil(tooLate), catchUp: "last" }, NOBODY],
      [{ last: ranUntil(minute(2)), catchUp: "last" }, timeText(minute(2))],
      [{ last: { at: minute(0), duration: null, outcome: "running" } }, "lost"],
      [{ trouble: { at: MINUTE, what: "was down" } }, "was down"],
      [{ trouble: { at: MINUTE - 1, what: "was down" } }, NOBODY],
      [{ declaredAt: minute(1) }, NOBODY],
      [{ declaredAt: minute(1) + 1 }, "declared"],
      [{ control: { isPaused: true, pausedAt: tooLate - 1 } }, "paused at"],
      [{ control: { isPaused: true, pausedAt: tooLate } }, NOBODY],
      [{ control: { pausedAt: minute(0), resumedAt: tooLate - 20_000 } }, "paused until"],
      [{ control: { pausedAt: minute(0), resumedAt: tooLate - 20_001 } }, NOBODY],
    ]
  ) {
    const job = jobOf(trouble);
    const timetable = { starts, catchUp: "none", poll: 20_000, declaredAt: 0, ...settings };
    reportSkip(job, [minute(0), minute(1)], { settings: timetable, control, last });
    assertEquals(job.counts.skipped, 1);
    assertStringIncludes(job.texts[0], cause);
  }
});

Deno.test("a run overruns at its next firing, but one that begins just before that gets some time", async () => {
  for (const [beginsAt, overrunsAt] of [[0, MINUTE], [MINUTE - 1, MINUTE - 1 + MISSED_AFTER]]) {
    const job = jobOf();
    const { clock } = job.host;
    await clock.run(beginsAt, () => false);
    void watchOverrun(job, starts, minute(0), () => new Promise(() => {}));
    await clock.run(5 * MINUTE, () => job.counts.overruns);
    assertEquals([clock.now(), job.counts.overruns, job.lines], [overrunsAt, 1, [{ event: "run-overrun" }]]);
  }
});

Deno.test("no overrun counts after the work's end or a close, and that of an aborted run is not logged", async () => {
  const [ended, closed, aborted] = [jobOf(), jobOf(), jobOf()];
  await watchOverrun(ended, starts, minute(0), () => {});
  for (const job of [closed, aborted]) void watchOverrun(job, starts, minute(0), () => new Promise(() => {}));
  closed.closing.abort();
  aborted.current = { runLease: { signal: AbortSignal.abort() } };
  for (const [job, overruns] of [[ended, 0], [closed, 0], [aborted, 1]]) {
    await job.host.clock.run(5 * MINUTE, () => false);
    assertEquals([job.counts.overruns, job.lines], [overruns, []]);
  }
});
