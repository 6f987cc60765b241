/**
 * Holds what the members have logged against what really happened in a history of `play.ts`. Every due firing must
 * have run, or be reported as skipped or given up for a reason that is true.
 */

import { assertEquals } from "@std/assert";
import { SECOND } from "../scene.ts";
import { play } from "./play.ts";

/** For this long after a pause, the manual lets a member start a run. */
const PAUSE_TAKES = 35 * SECOND;
/** For this long after a deploy or an outage, a job may still be without a leader or a store. */
const AFTERMATH = 30 * SECOND;
/** For this long after a failed run or call, the job may be on its way to another member. */
const HAND_OVER = 5 * SECOND;
const TIME = /\d{4}-\d\d-\d\dT[\d:.]+Z/g;

const timesIn = (text) => (text.match(TIME) ?? []).map(Date.parse);
const isNear = (one, other) => Math.abs(one - other) <= SECOND;
const overlaps = (spans, from, to, after = 0) => spans.some((span) => span.from <= to && span.to + after >= from);
const mayBePaused = ({ pauses }, at) => overlaps(pauses, at, at);

function firingsIn({ period }, from, to) {
  const firings = [];
  for (let at = Math.ceil(from / period) * period; at <= to; at += period) firings.push(at);
  return firings;
}

const wasHindered = ({ ledger, job, first, tooLate }) =>
  overlaps(ledger.troubles, first, tooLate, AFTERMATH) ||
  overlaps(job.runs.filter(({ hasSucceeded }) => !hasSucceeded), first, tooLate, HAND_OVER);

/**
 * Each reason that a line can give, and whether it is true. `times` are those that the reason names. `first` is the
 * first of the line's firings, and `tooLate` the latest time at which it could still have begun. `lastTooLate` is that
 * time for the line's last firing.
 */
const REASONS = {
  "it was paused then": ({ job, firings }) => firings.every((at) => mayBePaused(job, at)),
  "it was paused at": ({ job, times: [at], first, tooLate }) =>
    job.pauses.some(({ from, to }) => isNear(from, at) && from <= tooLate && to >= first),
  "it was paused until": ({ job, times: [at], first }) =>
    job.pauses.some(({ to }) => isNear(to, at) && first - to <= PAUSE_TAKES),
  "was lost, and held up": ({ job, times: [at] }) => job.runs.some((run) => run.at === at),
  // The line takes the time at which the claim was sent for the run's start. A slow store delays the real one.
  "lasted until": ({ ledger, job, times: [at, end], first }) =>
    end > first &&
    job.runs.some(({ from, to, ...run }) =>
      run.at === at && (isNear(to, end) || (end < to && overlaps(ledger.outages, from - (to - end), from)))
    ),
  "or none could begin it": (line) =>
    line.ledger.lives.some(({ from }) => isNear(from, line.times[0]) && from > line.first) &&
    (wasHindered(line) || overlaps(line.job.pauses, line.first, line.tooLate, PAUSE_TAKES)),
  "no member was running the job": ({ ledger, first, tooLate }) =>
    !ledger.lives.some(({ from, to }) => from <= first && to >= tooLate),
  "because its store": ({ ledger, first, lastTooLate }) => overlaps(ledger.outages, first, lastTooLate, HAND_OVER),
  "no member could begin it in time": wasHindered,
};

/** Returns the firings that a line reports as skipped, and what is wrong with the line, if anything. */
function readSkip(ledger, job, { text, count, loggedAt }) {
  const [which, why] = text.split(", because ");
  const firings = firingsIn(job, timesIn(which)[0], timesIn(which).at(-1));
  const { catchUp, jitter } = job.options;
  const [first] = firings;
  const [tooLate, lastTooLate] = [first, firings.at(-1)].map((at) => {
    let next = at + job.period;
    while (next < loggedAt && mayBePaused(job, next)) next += job.period;
    return jitter + { none: Math.min(next, at + 10 * SECOND), last: next, all: loggedAt }[catchUp];
  });
  const reason = Object.keys(REASONS).find((words) => text.includes(words));
  const owedAfter = () => firingsIn(job, firings.at(-1) + 1, loggedAt).filter((at) => !mayBePaused(job, at)).length;
  const faults = {
    "has an unknown reason": () => reason === undefined,
    "has a false reason": () =>
      !REASONS[reason]({ ledger, job, times: timesIn(why), firings, first, tooLate, lastTooLate }),
    "has a false count": () => which.includes("more than") ? firings.length <= count : firings.length !== count,
    "names a firing that ran": () => job.runs.some(({ at }) => first <= at && at <= firings.at(-1)),
    "has room for the firings": () => why.includes("only its last 1000") && owedAfter() < 1000 - PAUSE_TAKES / SECOND,
  };
  return { firings, fault: Object.keys(faults).find((fault) => faults[fault]()) };
}

/** Returns the firing that a line reports as given up, and what is wrong with the line, if anything. */
function readGivenUp(ledger, job, { text, at: time, loggedAt }) {
  const at = Date.parse(time);
  const runs = job.runs.filter((run) => run.at === at);
  const isSuperseded = text.includes("its next firing is due");
  const isTrue = isSuperseded
    ? job.options.catchUp !== "all" && at + job.period <= loggedAt
    : runs.length > Math.min(job.options.retries, 2);
  // A runner that was closed in an outage could not record its success.
  const hasSucceeded = runs.at(-1)?.hasSucceeded &&
    !overlaps(ledger.outages, runs.at(-1).to, runs.at(-1).to, HAND_OVER);
  const fault = hasSucceeded ? "names a firing that succeeded" : isTrue ? undefined : "has a false reason";
  return { firings: [at], fault };
}

function faultsOf(ledger, job) {
  const { catchUp, retries } = job.options;
  const faults = [];
  /** The last line about each firing. */
  const reported = new Map();
  for (const line of job.lines) {
    if (line.event !== "firing-skipped" && line.event !== "firing-given-up") continue;
    const { firings, fault } = line.event === "firing-skipped"
      ? readSkip(ledger, job, line)
      : readGivenUp(ledger, job, line);
    // Two members cannot tell whose write was stored if an answer is lost, or if both write the same text.
    const isRepeat = ({ member, loggedAt }) =>
      member === line.member ||
      !(line.loggedAt - loggedAt <= HAND_OVER || overlaps(ledger.outages, loggedAt, loggedAt, HAND_OVER));
    if (firings.some((at) => reported.has(at) && isRepeat(reported.get(at)))) {
      faults.push(`a line repeats: ${line.text}`);
    }
    for (const at of firings) reported.set(at, line);
    if (fault !== undefined) faults.push(`a line ${fault}: ${line.text}`);
  }
  // A job that wants neither retries nor each firing only logs the failure of a firing's one run.
  const isAttemptEnough = retries === 0 && catchUp !== "all";
  const done = new Set(job.runs.filter(({ hasSucceeded }) => hasSucceeded || isAttemptEnough).map(({ at }) => at));
  for (const at of firingsIn(job, ledger.lives[0].from + 1, ledger.end)) {
    // Only a job that wants each firing reports those of a pause.
    if (done.has(at) || reported.has(at) || (catchUp !== "all" && mayBePaused(job, at))) continue;
    faults.push(`the firing of ${new Date(at).toISOString()} is lost in silence`);
  }
  for (const { at, from } of job.runs) {
    const isForbidden = ({ since, until }) =>
      (since + PAUSE_TAKES < at && at < until) || (since + PAUSE_TAKES < from && from < until);
    if (job.pauses.some(isForbidden)) faults.push(`the firing of ${new Date(at).toISOString()} ran despite a pause`);
  }
  return faults.map((fault) => `${job.name} ${JSON.stringify(job.options)}: ${fault}`);
}

/** Plays and audits the history of one seed. */
export async function check(seed) {
  const ledger = await play(seed);
  const faults = ledger.jobs.flatMap((job) => faultsOf(ledger, job));
  assertEquals(faults.slice(0, 5), [], `${faults.length} faults after ${ledger.story.join(", ")}`);
}
