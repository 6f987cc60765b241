/** When a job runs, and why it waits. Times are in seconds, and the schedule fires at 3600, 7200 and so on. */

import { assertEquals } from "@std/assert";
import { runIdOf } from "../../src/jobs/records/commands.ts";
import { retriableIn, withEnded, withFiring, withPostponed } from "../../src/jobs/records/firing.ts";
import { formatJob, NO_RUN, parseJob } from "../../src/jobs/records/record.ts";
import { rulesOf } from "../../src/jobs/rules/attempts.ts";
import { owedSince, planOf } from "../../src/jobs/rules/calendar.ts";
import { Firings } from "../../src/jobs/rules/firings.ts";
import { nextStep } from "../../src/jobs/rules/next_step.ts";
import { Starts } from "../../src/jobs/rules/starts.ts";

const HOURLY = new Starts(new Firings("0 * * * *"), "job", 0);
const HOST = { settings: { timeout: 1000 }, waits: { failureDelay: (ms) => ms } };

/** A firing whose last run began and ended at `ranAt`. */
function firing(state, outcome, { at = 3600, ranAt = at ?? 3600, isTriggered = false, lostAt, ...counts }) {
  const tally = { failures: 0, losses: 0, outages: 0, ...counts };
  const attempt = tally.failures + tally.losses + tally.outages;
  const times = { at: at && at * 1000, startedAt: ranAt * 1000, duration: 0 };
  const run = { ...times, runner: "a", attempt, token: 1, outcome, error: "broken" };
  return { state, run, isTriggered, tally, lostAt: lostAt && lostAt * 1000 };
}

const done = (more) => firing("succeeded", "succeeded", { losses: 1, ...more });
const crashed = (more) => firing("running", "running", { losses: 1, ...more });
const lost = (more) => firing("waiting", "lost", { losses: 1, ...more });
const failed = (more) => firing("waiting", "failed", { failures: 1, ...more });
const givenUp = (more) => firing("given up", "failed", { failures: 3, ...more });

const TRIGGERED = { at: 3650, isTriggered: true };
const PAUSED = { isPaused: true, pausedAt: 3_610_000 };
const RESUMED = { pausedAt: 3_610_000, resumedAt: 8_000_000 };
const TRIGGER = { trigger: 3_700_000 };
const RETRIED = { retried: givenUp({ at: 0 }) };
const RETRIED_TRIGGER = { retried: givenUp({ at: 50, isTriggered: true }) };
const OLDER_RECORD = { ...NO_RUN, plan: { pattern: "0 * * * *", timezone: "UTC", since: 3_600_000 } };
const TWO_WAIT = { last: failed({ ranAt: 3690 }), postponed: failed({ at: 1, ranAt: 3680 }) };

// Unless a row says otherwise: it is 3700, the firing of 3600 has succeeded, and there are 2 retries after 600 and 1200 s.
// A run is written as AT#ATTEMPT, with a "t" if it is triggered.
// deno-fmt-ignore
const SCHEDULE = [
  ["a new job records its plan",                 { record: undefined },                                   "write"],
  ["a former lock holds everything",             { now: 7200, inChargeSince: undefined },                 "wait 1: former lock"],
  ["nothing is due",                             {},                                                      "wait 3500: next firing"],
  ["a firing is due",                            { now: 7200 },                                           "run 7200#1"],
  ["members of a Lease claim in turn",           { now: 7200, stagger: () => 500 },                       "wait 0.5: stagger"],
  ["only a due firing asks for its turn",        { stagger: null },                                       "wait 3500: next firing"],
  ["last: only the last missed firing runs",     { now: 11000 },                                          "run 10800#1, skipped"],
  ["none: a late firing is skipped",             { now: 7211, catchUp: "none" },                          "write, skipped"],
  ["all: a plan without catchUp is left alone",  { record: OLDER_RECORD, catchUp: "all" },                "wait 3500: next firing"],
  ["all: one late firing is not reported",       { now: 7300, catchUp: "all" },                           "run 7200#1"],
  ["all: several are",                           { now: 11000, catchUp: "all" },                          "run 7200#1, catching up"],
  ["all: but only once",                         { now: 11000, catchUp: "all", isCatchingUp: true },      "run 7200#1"],

  ["a failure waits",                            { last: failed() },                                      "wait 500: backoff"],
  ["a second one waits twice as long",           { last: failed({ failures: 2 }) },                       "wait 1100: backoff"],
  ["a clock that was ahead prolongs no wait",    { last: failed({ ranAt: 9999 }), age: 600_000 },         "run 3600#2"],
  ["the backoff has passed",                     { last: failed(), now: 4200 },                           "run 3600#2"],
  ["a deploy has lowered the retries",           { last: failed(), retries: 0 },                          "write, 3600 given up by limit"],
  ["more retries revive nothing",                { last: givenUp(), retries: 9 },                         "wait 3500: next firing"],
  ["last: the next firing ends the retries",     { last: failed(), now: 7200 },                           "run 7200#1, 3600 given up by firing"],
  ["none: so does one that is skipped",          { last: failed(), now: 7300, catchUp: "none" },          "write, 3600 given up by firing, skipped"],
  ["all: the next firing waits",                 { last: failed(), now: 7200, catchUp: "all" },           "run 3600#2"],
  ["all: also for a triggered one",              { last: failed(TRIGGERED), now: 7200, catchUp: "all" },  "run t3650#2"],
  ["all: the backoff is then a minute",          { last: failed({ ranAt: 7190 }), now: 7200, catchUp: "all" }, "wait 50: backoff"],
  ["all: until then it is whole",                { last: failed(), catchUp: "all" },                      "wait 500: backoff"],
  ["all: a firing that is given up holds none",  { last: givenUp(), now: 7200, catchUp: "all" },          "run 7200#1"],

  ["a crash is made up before all else",         { last: crashed(), now: 7200, control: TRIGGER },        "run 3600#2"],
  ["unless rerun is false",                      { last: crashed(), rerun: false },                       "write, 3600 given up by limit"],
  ["a second crash is recorded",                 { last: crashed({ losses: 2 }) },                        "write, 3600 second loss"],
  ["and then all wait",                          { last: lost({ losses: 2, lostAt: 7190 }), now: 7200 },  "wait 20: second loss"],
  ["a third crash is the last",                  { last: crashed({ losses: 3 }) },                        "write, 3600 given up by limit"],
  ["failures are no crashes",                    { last: crashed({ failures: 2 }) },                      "run 3600#4"],
  ["nor is an outage of the store",              { last: crashed({ losses: 3 }), wasStoreAway: true },    "run 3600#4"],
  ["also after earlier ones",                    { last: crashed({ losses: 3, outages: 1 }), wasStoreAway: true }, "run 3600#5"],
  ["the 20th outage is the last",                { last: crashed({ outages: 19 }), wasStoreAway: true },  "write, 3600 given up by limit"],

  ["a pause holds a firing",                     { now: 7200, control: PAUSED },                          "wait Infinity: pause"],
  ["and one that has failed",                    { last: failed(), now: 7200, control: PAUSED },          "wait Infinity: pause"],
  ["and one that was lost",                      { last: lost(), control: PAUSED },                       "wait Infinity: pause"],
  ["and a retry",                                { ...RETRIED, control: PAUSED },                         "wait Infinity: pause"],
  ["but no trigger",                             { last: lost(), control: { ...PAUSED, ...TRIGGER } },    "run t3700#1, 3600 postponed"],
  ["nor that one's attempts",                    { last: lost(TRIGGERED), control: { ...PAUSED, exempt: 3_650_000 } }, "run t3650#2"],
  ["a firing in the pause ends no retries",      { last: failed(), now: 8000, control: RESUMED },         "run 3600#2"],
  ["a postponed loss is made up",                { last: done(TRIGGERED), postponed: lost() },            "run 3600#2"],

  ["a cancel ends a run that was lost",          { last: crashed(), cancels: crashed() },                 "write, 3600 cancelled"],
  ["and one that has failed",                    { last: failed(), cancels: failed() },                   "write, 3600 cancelled"],
  ["and one that is postponed",                  { last: done(TRIGGERED), postponed: failed(), cancels: failed() }, "write, 3600 cancelled"],
  ["but no other",                               { last: failed({ failures: 2 }), cancels: failed() },    "wait 1100: backoff"],

  ["a trigger goes before a firing",             { now: 7200, control: TRIGGER },                         "run t3700#1"],
  ["it postpones a scheduled one",               { last: failed(), control: TRIGGER },                    "run t3700#1, 3600 postponed"],
  ["and ends a triggered one",                   { last: failed(TRIGGERED), control: TRIGGER },           "run t3700#1, 3650 given up by trigger"],
  ["it hastens two that leave it no room",       { ...TWO_WAIT, control: TRIGGER },                       "wait 40: backoff"],

  ["a retry goes before a firing",               { ...RETRIED, now: 7200 },                               "run 0#4"],
  ["it postpones one that waits",                { ...RETRIED, last: failed() },                          "run 0#4, 3600 postponed"],
  ["it hastens two that leave it no room",       { ...RETRIED, ...TWO_WAIT },                             "wait 40: backoff"],
  ["its attempts outlast earlier firings",       { last: failed({ at: 0, ranAt: 3650 }), now: 4250 },     "run 0#2"],
  ["a triggered firing keeps its kind",          RETRIED_TRIGGER,                                         "run t50#4"],
  ["it waits for another triggered one",         { ...RETRIED_TRIGGER, last: failed(TRIGGERED) },         "wait 10: backoff"],
  ["and until that has left the commands",       { ...RETRIED_TRIGGER, last: done(TRIGGERED), control: { trigger: 3_650_000 } }, "wait 3500: next firing"],
];

// A `runOnce` with default options.
// deno-fmt-ignore
const ONCE = [
  ["it has never run",                           { record: undefined },                                   "run #1"],
  ["it has succeeded",                           { last: done({ at: null }) },                            "wait Infinity: ended"],
  ["each failure waits 2 s",                     { last: failed({ at: null, failures: 2 }), now: 3600 },  "wait 2: backoff"],
  ["crashes and failures share three attempts",  { last: crashed({ at: null, failures: 2 }) },            "write, given up by limit"],
  ["it has failed for good",                     { last: givenUp({ at: null }) },                         "wait Infinity: ended"],
  ["a later call begins anew",                   { last: givenUp({ at: null }), isNewCall: true },        "run #1"],
  ["unless it is paused",                        { last: givenUp({ at: null }), isNewCall: true, control: PAUSED }, "wait Infinity: pause"],
  ["a pause holds its next attempt",             { last: lost({ at: null }), control: PAUSED },           "wait Infinity: pause"],
];

function situationOf(row, isOnce) {
  const { last = done(), postponed, retried, cancels, catchUp = "last", rerun = true, retries = 2, isCatchingUp } = row;
  const timetable = { starts: HOURLY, catchUp, declaredAt: 0 };
  let record = { ...NO_RUN, plan: isOnce ? null : planOf(timetable, 3_600_000), isCatchingUp };
  if (retried) record = withEnded(record, retried);
  record = "record" in row ? row.record : parseJob(formatJob(withPostponed(withFiring(record, last), postponed)), "");
  const commands = { retries: retriableIn(record).map(({ id }) => id), cancelled: cancels && runIdOf(cancels.run) };
  const [control, now, settings] = [{ ...commands, ...row.control }, (row.now ?? 3700) * 1000, {
    host: HOST,
    store: {},
  }];
  const situation = { age: 0, isLeader: true, ...row, record, control, now };
  if (isOnce) return { ...situation, rules: rulesOf(settings) };
  const since = owedSince(timetable, record, control, 0);
  const calendar = { timetable, since, backlogSince: 0, inChargeSince: 0, stagger: () => 0, ...situation };
  return { ...situation, calendar, rules: rulesOf({ ...settings, retries, backoff: 600_000 }, { rerun }) };
}

function describeStep({ kind, ms, reason, attempt, record, reports }) {
  if (kind === "wait") return `wait ${ms / 1000}: ${reason}`;
  const timeOf = (run) => typeof run?.at === "number" ? run.at / 1000 : "";
  return [
    kind === "write" ? kind : `run ${attempt.isTriggered ? "t" : ""}${timeOf(attempt)}#${attempt.number}`,
    ...reports.filter(({ span }) => span === undefined || HOURLY.firings.after(span[0]) <= span[1])
      .map(({ kind, firing, by }) => `${timeOf(firing?.run)} ${kind}${by ? ` by ${by}` : ""}`.trim()),
    ...record.postponed ? [`${timeOf(record.postponed.last)} postponed`] : [],
  ].join(", ");
}

for (const [kind, rows] of [["schedule", SCHEDULE], ["runOnce", ONCE]]) {
  Deno.test(`the next step of a ${kind}`, () => {
    for (const [rule, row, step] of rows) {
      assertEquals([rule, describeStep(nextStep(situationOf(row, rows === ONCE)))], [rule, step]);
    }
  });
}
