/**
 * Holds a log against what jobs promise.
 *
 * @module
 */

import { assert, assertEquals } from "@std/assert";
import type { Entry } from "./log.ts";

/** One call of a job's work. */
interface Run {
  readonly start: Entry;
  /** The position of `start` in the log. */
  readonly line: number;
  readonly end: Entry | undefined;
  /** When it ended, or else the latest end of its lease that it was told. */
  readonly heldUntil: number;
}

function runsOf(log: readonly Entry[], job: string): Run[] {
  return log.flatMap((start, line) => {
    if (start.type !== "start" || start.job !== job) return [];
    const own = log.slice(line).filter((each) =>
      each.job === job && each.name === start.name && each.at === start.at && each.attempt === start.attempt
    );
    const end = own.find(({ type }) => type === "end");
    const promised = Math.max(...own.map(({ until }) => until ?? 0));
    return [{ start, line, end, heldUntil: Math.min(end?.time ?? Infinity, promised) }];
  });
}

/** Asserts that a run was repeated only because its runner died or lost its lease before the outcome was stored. */
function assertExcused(log: readonly Entry[], first: Run, second: Run): void {
  const { name, job, at, attempt } = first.start;
  const what = `${job} at ${at} started on ${name} and again on ${second.start.name}`;
  const before = log.slice(0, second.line);
  assert(!before.some((each) => each.type === "recorded" && each.job === job && each.at === at), `${what}, when done`);
  const isKilled = before.some((each) => each.type === "killed" && each.name === name);
  assert(isKilled || first.end?.isAborted, `${what}, though its runner lived and kept its lease`);
  assert(second.start.attempt > attempt, `${what}, with the same attempt`);
  assert(second.start.token > first.start.token, `${what}, without a higher token`);
}

/** Asserts that the runs of a job came in order, each after the end or the lease of all before it. */
function assertOneAfterAnother(log: readonly Entry[], runs: readonly Run[]): void {
  for (const [index, run] of runs.entries()) {
    const { job, at, name, time, until } = run.start;
    assert(until > time, `${job} at ${at} started on ${name} without a lease`);
    const rival = runs.slice(0, index).find(({ heldUntil }) => heldUntil > time)?.start;
    assert(rival === undefined, `${job} at ${at} on ${name} overlapped that at ${rival?.at} on ${rival?.name}`);
    const previous = runs[index - 1];
    if (previous === undefined) continue;
    if (at === previous.start.at) assertExcused(log, previous, run);
    else assertEquals(at! - previous.start.at!, 1000, `${job} at ${at} on ${name} should follow the second before`);
  }
}

/** Asserts the promises of the schedule, and returns how many firings have ended. */
export function assertSchedule(log: readonly Entry[]): number {
  const runs = runsOf(log, "tick");
  assertOneAfterAnother(log, runs);
  const ended = new Set(runs.filter(({ end }) => end !== undefined).map(({ start }) => start.at));
  const dropped = runs.map(({ start }) => start.at).filter((at) => !ended.has(at) && at !== runs.at(-1)!.start.at);
  assertEquals(dropped, [], "every firing but the latest should have run to its end");
  return ended.size;
}

/** Asserts that each release's migration ran once, and that no process went on before its end. */
export function assertMigrations(log: readonly Entry[], releases: number): void {
  for (let release = 1; release <= releases; release++) {
    const job = `migration-${release}`;
    const types = log.filter((each) => each.job === job && ["start", "end", "migrated"].includes(each.type))
      .map(({ type }) => type);
    assert(/^start,end(,migrated)+$/.test(types.join()), `${job} should run once, before anyone goes on: ${types}`);
  }
}
