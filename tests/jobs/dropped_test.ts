/** With catchUp "all", a firing that does not run has one line in the cluster. */

import { assertEquals, assertLess, assertMatch } from "@std/assert";
import { jobAdmin, schedule } from "../../src/jobs/mod.ts";
import { NO_RUN } from "../../src/jobs/records/record.ts";
import { owedSince, planOf } from "../../src/jobs/rules/calendar.ts";
import { Firings } from "../../src/jobs/rules/firings.ts";
import { nextStep } from "../../src/jobs/rules/next_step.ts";
import { Starts } from "../../src/jobs/rules/starts.ts";
import { reportDropped } from "../../src/jobs/schedules/missed.ts";
import { cluster, said, SECOND } from "./scene.ts";

const HOUR = 3_600_000;

/**
 * Returns the lines of the leader's next step, and expects none of the step after it. Times are in hours. The record has
 * the pattern `was`, and has got to 03:00 of the first day.
 */
function linesOf({ was = "0 3 * * *", pattern = was, timezone, jitter = 0, catchUp = "all", now, ...more }) {
  const { firings = new Firings(pattern, timezone), control = {}, stored } = more;
  const timetable = { starts: new Starts(firings, "a", jitter), catchUp, declaredAt: now * HOUR };
  const lines = [];
  const job = { counts: { skipped: 0 }, warn: (_, text) => lines.push(text.replace(/1970-01-|:00\.000Z/g, "")) };
  const stepFrom = (record) => {
    const since = owedSince(timetable, record, control, 0);
    const calendar = {
      timetable,
      control,
      now: now * HOUR,
      since,
      backlogSince: 0,
      inChargeSince: 0,
      stagger: () => 0,
    };
    const step = nextStep({ record, control, rules: {}, now: now * HOUR, age: 0, isLeader: true, calendar });
    for (const report of step.reports ?? []) if (report.kind === "dropped") reportDropped(job, report, calendar);
    return step.record ?? record;
  };
  const plan = planOf({ starts: new Starts(new Firings(was), "a", 0) }, 3 * HOUR);
  const written = stepFrom({ ...NO_RUN, plan, ...stored });
  const first = lines.splice(0);
  stepFrom(written);
  assertEquals(lines, []);
  return first;
}

const paused = (from, to) => ({ pausedAt: from * HOUR, resumedAt: to * HOUR });
const removed = (at, reported) => ({
  plan: { pattern: "0 3 * * *", timezone: "UTC", since: at * HOUR },
  removedAt: at * HOUR,
  isRemoved: true,
  reported: reported && reported * HOUR,
});

// deno-fmt-ignore
const ROWS = [
  ["a pause",                          { control: paused(20, 30), now: 30 },                    "its firing of 02T03:00, because it was paused"],
  ["a pause between two firings",      { control: paused(20, 26), now: 26 }],
  ["a pause that goes on",             { control: { isPaused: true, pausedAt: 1 }, now: 30 }],
  ["a pause under last",               { control: paused(20, 30), now: 30, catchUp: "last" }],
  ["a pause whose start is lost",      { control: { resumedAt: 60 * HOUR }, now: 60 },          "2 firings, from 02T03:00 to 03T03:00, because it was paused"],
  ["pauses that overlap",              { control: { ...paused(21, 30), earlierPauses: [[20 * HOUR, 29 * HOUR]] }, now: 30 }, "its firing of 02T03:00,"],
  ["an hour that has just passed",     { pattern: "0 2 * * *", now: 26.5 },                     'will skip its firing of 02T03:00, .* from "0 3 .* to "0 2 .* the firing of 03T02:00$'],
  ["an hour that is yet to come",      { pattern: "0 2 * * *", now: 25 }],
  ["another time zone",                { timezone: "Europe/Berlin", now: 26.5 },                "will skip its firing of 02T03:00, .* in UTC to .* in Europe/Berlin"],
  ["a backlog of the former pattern",  { was: "0 * * * *", pattern: "0 */2 * * *", now: 8.5 },  "2 firings, from 01T05:00 to 01T07:00, because its pattern"],
  ["a rarer pattern",                  { was: "0 * * * *", pattern: "0 0 1 1 *", now: 3.5 }],
  ["hourly to daily",                  { was: "0 * * * *", pattern: "0 3 * * *", now: 3.7 }],
  ["hourly to daily with a backlog",   { was: "0 * * * *", pattern: "0 6 * * *", now: 6.7 },    "2 firings, from 01T04:00 to 01T05:00, because its pattern"],
  ["half as often",                    { was: "*/5 * * * *", pattern: "*/10 * * * *", now: 3.02 }],
  ["five minutes later",               { pattern: "5 3 * * *", now: 14 }],
  ["an hour later",                    { pattern: "0 4 * * *", now: 14 }],
  ["a rollback",                       { now: 15, stored: { plan: { pattern: "0 4 * * *", timezone: "UTC", since: 14 * HOUR } } }],
  ["a backlog that is made up later",  { pattern: "0 4 * * *", now: 86 }],
  ["a backlog that is one short",      { pattern: "0 2 * * *", now: 86 },                       "its firing of 02T03:00, because its pattern"],
  ["a change during a pause",          { pattern: "0 2 * * *", now: 86, control: { isPaused: true, pausedAt: 14 * HOUR } }],
  ["a backlog before that pause",      { pattern: "0 2 * * *", now: 86, control: { isPaused: true, pausedAt: 30 * HOUR } }, "its firing of 02T03:00, .* It is paused$"],
  ["a change as a pause ends",         { pattern: "0 4 * * *", now: 86, control: paused(14, 86) }, "3 firings, from 02T04:00 to 04T04:00, because it was paused"],
  ["the same times in other words",    { pattern: "0 0 3 * * *", now: 60 }],
  ["a pattern of a later release",     { pattern: "0 2 * * *", now: 30, stored: { plan: { pattern: "?!", timezone: "UTC", since: 3 * HOUR } } }, "its firing of 02T02:00,"],
  ["another jitter",                   { jitter: HOUR, now: 27 }],
  ["a pattern under last",             { pattern: "0 2 * * *", now: 26.5, catchUp: "last" }],
  ["a removal with a backlog",         { stored: removed(60, 3), now: 99 },                     "2 firings, from 02T03:00 to 03T03:00, because it was removed"],
  ["a removal without one",            { stored: removed(20, 3), now: 99 }],
  ["a removal by an earlier release",  { stored: removed(60), now: 99 }],
];

Deno.test("the write that passes over firings has a line with their times, and the next write has none", () => {
  for (const [what, row, line] of ROWS) {
    assertMatch(
      `${what}: ${linesOf(row).join("\n")}`,
      new RegExp(`: ${line ? `${/^will/.test(line) ? "" : "has skipped "}${line}.*` : ""}$`),
    );
    assertEquals([what, linesOf(row).length], [what, line ? 1 : 0]);
  }
});

Deno.test("a week's pause of a job of each minute is one line, for which few of its firings are computed", () => {
  const firings = new Firings("* * * * *");
  const after = firings.after.bind(firings);
  let calls = 0;
  firings.after = (time) => (calls++, after(time));
  const lines = linesOf({ was: "* * * * *", firings, control: paused(3, 171), now: 171 });
  assertMatch(
    lines.join("\n"),
    /^has skipped more than 100 firings, from 01T03:01 to 08T03:00, because it was paused.*$/,
  );
  assertLess(calls, 200);
});

Deno.test("one member tells of a pause as it ends, and of a changed pattern", async () => {
  await using scene = await cluster(2, { interval: 300 });
  const declare = (pattern) =>
    scene.members().map((member) => schedule(member, "report", pattern, () => {}, { catchUp: "all" }));
  const [jobs, admin] = [declare("10,40 0 * * * *"), jobAdmin(scene.members()[0])];
  await admin.pause("report");
  await scene.run(12 * SECOND - scene.network.now);
  await admin.resume("report");
  await scene.run(3 * SECOND);
  assertMatch(said(scene, /has skipped/).join("\n"), /^.*its firing of \S*00:00:10.*paused.*$/);
  const stopped = Promise.all(jobs.map((job) => job.stop()));
  await scene.run(SECOND);
  await stopped;
  declare("14 0 * * * *");
  await scene.run(10 * SECOND);
  assertMatch(said(scene, /will skip/).join("\n"), /^.*its firing of \S*00:00:40.*pattern has changed.*$/);
});
