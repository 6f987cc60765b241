/** What the page says of a job and its runs. */

import { assertEquals, assertMatch } from "@std/assert";
import { questionOf, receiptOf } from "../../src/ui/page/command_words.ts";
import { dateOf, givenUpTextOf, jobTextsOf, lengthOf, runTextsOf } from "../../src/ui/page/job_words.ts";

const NOW = 1_000_000;
const RUN = { at: 5000, startedAt: NOW - 200_000, duration: 1500, runner: "a", attempt: 1, outcome: "succeeded" };
const JOB = { state: "ok", pattern: "@daily", next: null, overdueSince: null, failures: 0, runs: [] };

const runOf = (fields) => ({ ...RUN, error: null, ...fields });
const textsOf = (fields) => jobTextsOf({ ...JOB, ...fields }, NOW);

Deno.test("a job shows when it is due, unless it is paused", () => {
  const rows = [
    [{}, "No further firing"],
    [{ next: NOW + 999 }, "Next now", NOW + 999],
    [{ next: NOW + 1000 }, "Next in 1 s", NOW + 1000],
    [{ next: NOW + 59_999 }, "Next in 59 s", NOW + 59_999],
    [{ next: NOW + 1000, overdueSince: NOW - 60_000 }, "Due 1 min 0 s ago", NOW - 60_000],
    [{ next: NOW, state: "paused" }, "No firing until resumed"],
    [{ state: "paused", isTriggered: true }, "Triggered, and runs despite the pause"],
    [{ pattern: null, state: "paused" }, "Calls wait until resumed"],
    [{ pattern: null }, ""],
  ];
  for (const [fields, text, date] of rows) {
    const { next, nextDate } = textsOf(fields);
    assertEquals([next, nextDate], [text, date ? dateOf(date) : ""]);
  }
});

Deno.test("a job shows the age and the length of its latest run", () => {
  const runs = [{}, { duration: null }, { outcome: "running" }, { outcome: "lost", isCancelled: true }].map(runOf);
  assertEquals(runs.map((run) => textsOf({ runs: [run] }).last), [
    "Took 1.5 s, 3 min ago",
    "Began 3 min ago",
    "Running for 3 min",
    "Cancelled, began 3 min ago",
  ]);
  assertEquals(runs.map((run) => lengthOf(run, NOW)), [1500, null, 200_000, 1500]);
  assertEquals([lengthOf(runs[2], 0), textsOf({}).runner, textsOf({ runs }).runner], [0, "", "on a"]);
});

Deno.test("a failing job shows its latest error, with the runner if that was another one", () => {
  const failed = runOf({ outcome: "failed", error: "down" });
  const retry = runOf({ outcome: "running", runner: "b", attempt: 3 });
  const jobs = [{ failures: 0 }, {}, { failures: 2 }, { failures: 2, runs: [retry, failed] }, { runs: [retry] }];
  assertEquals(jobs.map((fields) => textsOf({ failures: 1, runs: [failed], ...fields }).error), [
    "",
    "down",
    "2 failed attempts in a row: down",
    "2 failed attempts in a row. Earlier attempt: down (on a)",
    "An earlier attempt has failed",
  ]);
  assertEquals(textsOf({ state: "retrying", runs: [retry] }).badge, "Retrying, attempt 3");
  assertEquals(runTextsOf(failed), [dateOf(RUN.startedAt), "failed", "1.5 s", `due ${dateOf(5000)}`, "a", "down"]);
  assertEquals(runTextsOf({ ...failed, isTriggered: true })[3], `triggered ${dateOf(5000)}`);
  assertEquals(runTextsOf({ ...failed, at: null, error: "" }).slice(3), ["", "a", "No message was recorded"]);
  assertMatch(
    runTextsOf(runOf({ outcome: "lost", attempt: 2, duration: null })).join("|"),
    /\|lost, attempt 2\|\|due [^|]+\|a\|./u,
  );
});

Deno.test("a job lists what is pending, and a cancel asks about the right firing", () => {
  const givenUp = [{ at: 1000, isTriggered: true }, { at: 2000, isRetried: true }];
  assertEquals(textsOf({ waiting: runOf(), givenUp }).pending.split("\n"), [
    `The firing of ${dateOf(5000)} waits for attempt 2`,
    `The retry of ${dateOf(2000)} has not yet begun`,
  ]);
  assertMatch(textsOf({ state: "paused", givenUp }).pending, /resumed$/u);
  assertMatch(textsOf({ isRunnerAbsent: true, isCancelling: true, runs: [RUN] }).pending, /runner a .*\nCancelling/u);
  assertEquals(givenUp.map(givenUpTextOf), [`${dateOf(1000)} · triggered`, `${dateOf(2000)} · retry pending`]);
  const questions = [{ outcome: "running" }, {}, { at: null }].map((fields) =>
    questionOf({ action: "cancel", job: "a", run: runOf(fields) }, false)
  );
  assertEquals(
    questions.map((text) => [dateOf(RUN.startedAt), dateOf(5000), "next call"].map((part) => text.includes(part))),
    [[true, false, false], [false, true, false], [false, false, true]],
  );
});

Deno.test("a receipt says what delays a command, or why it adds nothing", () => {
  const firing = `firing of a for ${dateOf(5000)}`;
  const rows = [
    ["trigger", undefined, "a is triggered."],
    ["trigger", "running", "a is triggered. It waits until the run in progress has ended."],
    ["trigger", "lost run", "a is triggered. It may wait until a lost run has been made up."],
    ["trigger", "already asked", "A run of a is already waiting, so no further run is added."],
    ["retry", "paused", `The ${firing} will run again. It waits until the job is resumed.`],
    ["retry", "already asked", `A retry of the ${firing} is already waiting.`],
    ["pause", "running", "a is paused. Its run in progress goes on."],
    ["pause", "triggered", "a is paused, but its triggered run still begins."],
    ["cancel", "trigger withdrawn", "a is told to stop, and its trigger is withdrawn."],
    ["cancel", "trigger begun", "The run of a had ended. Its triggered run has begun, and goes on."],
    ["resume", undefined, "a is resumed."],
    ["resume", "idle", "a was not paused."],
    ["cancel", undefined, "a is told to stop its run."],
    ["cancel", "idle", "a makes no further attempt."],
  ];
  for (const [action, caveat, text] of rows) {
    assertEquals(receiptOf({ action, job: "a", firing: { at: 5000 } }, caveat), text);
  }
});
