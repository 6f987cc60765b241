/**
 * The lines about jobs in the page's log.
 *
 * @module
 */

import type { LoggedCommand } from "../jobs/records/commands.ts";
import { shownOutcome } from "../jobs/rules/attention.ts";
import { BOARD_LIMITS } from "./limits.ts";
import type { JobReport, RunReport } from "./page/overview.ts";
import type { Note } from "./page/trace.ts";

const COMMAND_NOTES: ReadonlyMap<string, string> = new Map([
  ["trigger", "was triggered"],
  ["pause", "was paused"],
  ["resume", "was resumed"],
  ["cancel", "was told to cancel its run"],
  ["cancel attempts", "had its remaining attempts cancelled"],
  ["retry", "was told to retry a firing"],
  ["dismiss", "had its undone firings dismissed"],
  ["remove", "was removed"],
]);

/**
 * Collects the log's lines about failed runs. They must be remembered here, because a job's history is read only while
 * the job is in the visible part of the list, and its lines should not vanish when the viewer turns the page.
 */
export class JobNotes {
  #failures = new Map<string, Note>();

  see(jobs: readonly Pick<JobReport, "name" | "runs">[]): void {
    for (const { name, runs } of jobs) {
      for (const run of runs.filter(({ outcome }) => outcome === "failed" || outcome === "lost")) {
        this.#failures.set(`${run.startedAt} ${run.attempt} ${name}`, failureNote(name, run));
      }
    }
    const sorted = [...this.#failures].sort(([, one], [, other]) => one.at - other.at);
    this.#failures = new Map(sorted.slice(-BOARD_LIMITS.failures));
  }

  /** Returns the failures and the commands, the oldest first. */
  with(commands: readonly LoggedCommand[]): Note[] {
    return [...commands.map(commandNote), ...this.#failures.values()].sort((one, other) => one.at - other.at);
  }
}

function commandNote({ name, verb, at }: LoggedCommand): Note {
  return { kind: "note", at, id: name, text: COMMAND_NOTES.get(verb) ?? verb, tone: "plain" };
}

function failureNote(name: string, run: RunReport): Note {
  const { startedAt, duration, lostAt, outcome, attempt, runner, error } = run;
  const isCancelled = shownOutcome(run) === "cancelled";
  const end = duration === null ? lostAt : startedAt + duration;
  const loss = end === undefined ? "began a run that was later lost" : "lost a run";
  const what = isCancelled ? "was cancelled" : outcome === "lost" ? loss : `failed on ${runner}`;
  const text = `${what}${attempt > 1 ? ` in attempt ${attempt}` : ""}${error && !isCancelled ? `: ${error}` : ""}`;
  return { kind: "note", at: end ?? startedAt, id: name, text, tone: isCancelled ? "plain" : "bad" };
}
