/**
 * Runs the command of `democracy exec --job`, once or on a schedule.
 *
 * @module
 */

import type { Democracy } from "../../../api/democracy.ts";
import { describe, JobError } from "../../../base/errors.ts";
import { BOUNDS, DEFAULTS } from "../../../base/limits.ts";
import type { Witness } from "../../../contracts/witness.ts";
import type { JobContext } from "../../../jobs/context.ts";
import { lastingDenial } from "../../../jobs/records/denial.ts";
import { declaredFirings } from "../../../jobs/schedules/declared_firings.ts";
import { readJitter, readRetryOptions } from "../../../jobs/options.ts";
import { runOnce } from "../../../jobs/run_once.ts";
import { schedule, type ScheduleOptions } from "../../../jobs/schedule.ts";
import { jobsOf } from "../../../jobs/status.ts";
import { instantOf } from "../../output/job_lines.ts";
import { JOIN } from "../../../base/checks.ts";
import type { ExecValues } from "../../settings/settings.ts";
import { JobCommand, type JobCommandOptions, timeOf } from "./job_command.ts";
import type { SignalRelay } from "./signal_relay.ts";
import { exitCodeOf } from "../shared/signals.ts";

/** Exit code for a job that has failed for good: `EX_SOFTWARE` from sysexits.h. */
const JOB_FAILED = 70;
/**
 * A second signal within this many ms counts as a copy of the first. Under `npx`, one Ctrl-C arrives twice: from the
 * terminal, and forwarded by `npx`.
 */
const ECHO_TIME = 250;

/** A job's validated settings. */
export interface JobPlan {
  readonly name: string;
  /** Undefined for a job that runs once. */
  readonly pattern: string | undefined;
  readonly patience: number;
  readonly retrying: Pick<ScheduleOptions, "timeLimit" | "retries" | "backoff">;
  /** The options that apply only to a job with a schedule. */
  readonly options: Pick<ScheduleOptions, "timezone" | "catchUp" | "rerun" | "jitter">;
}

/** A job, its command and its member. */
export interface JobExecution extends JobCommandOptions {
  readonly plan: JobPlan;
  readonly democracy: Democracy;
  /** The store that records the job's runs. Undefined if the member's witness records them. */
  readonly store: Witness | undefined;
  readonly signals: SignalRelay;
}

/** Validates a job before there is a member. Throws a TypeError or a RangeError. */
export function planOf(values: ExecValues): JobPlan {
  const { job, schedule, timezone, catchUp, rerun, jitter, patience, timeLimit, retries, backoff } = values;
  const retrying = { timeLimit, retries, backoff };
  readRetryOptions(retrying);
  readJitter(jitter);
  return {
    name: JOIN.text("job", job, BOUNDS.maxJobBytes),
    pattern: schedule === undefined ? undefined : declaredFirings(schedule, timezone).pattern,
    patience: JOIN.number("patience", patience ?? DEFAULTS.jobPatience, { min: 0, max: BOUNDS.maxTimeout, unit: "ms" }),
    retrying,
    options: { timezone, catchUp, rerun, jitter },
  };
}

/** Resolves with the exit code once the job is settled, or a signal has closed the member. */
export async function executeJob(execution: JobExecution): Promise<number> {
  const command = new JobCommand(execution, execution.plan.patience);
  const stopped = closeWhenAsked(execution, command);
  try {
    const { pattern } = execution.plan;
    if (pattern !== undefined) return await Promise.race([stopped.code, runOnSchedule(execution, pattern, command)]);
    await runToSuccess(execution, command);
    return 0;
  } catch (error) {
    if (!(error instanceof JobError)) return await (stopped.hasBegun() ? stopped.code : Promise.reject(error));
    execution.tell(error.message);
    return JOB_FAILED;
  } finally {
    execution.signals.recipient = undefined;
  }
}

/** Resolves once the job has succeeded on any member, and says whether the successful run was this process's. */
async function runToSuccess({ democracy, plan, store, tell }: JobExecution, command: JobCommand): Promise<void> {
  const { name, patience, retrying } = plan;
  let ownToken: number | undefined;
  const work = (context: JobContext): Promise<void> => {
    ownToken = context.token;
    return command.run(context);
  };
  const result = runOnce(democracy, name, work, { ...retrying, store, patience });
  democracy.ready.then(() => tell(`Waiting for the job ${describe(name)} as ${democracy.id}`), () => {});
  await Promise.race([result, lastingDenial(democracy, name, "run")]);
  const last = jobsOf(democracy).find((job) => job.name === name)?.last;
  if (!last || last.token === ownToken) return tell(`The job ${describe(name)} has succeeded`);
  const endedAt = instantOf(last.startedAt + (last.duration ?? 0));
  tell(`The job ${describe(name)} already succeeded at ${endedAt} on ${last.runner}, so it does not run again`);
}

/** Never resolves. Rejects if the member fails, and with a JobError if the job can never be recorded. */
async function runOnSchedule(execution: JobExecution, pattern: string, command: JobCommand): Promise<never> {
  const { democracy, plan: { name, patience, retrying, options }, store, tell } = execution;
  const failed = new Promise<Error>((resolve) => democracy.once("error", resolve));
  await democracy.ready;
  const scheduleOptions: ScheduleOptions = { ...retrying, ...options, store, patience };
  const next = schedule(democracy, name, pattern, (context) => command.run(context), scheduleOptions).next();
  const outlook = next === null ? "it will never fire again" : `its next firing is at ${timeOf(next)}`;
  tell(`Scheduled the job ${describe(name)} as ${democracy.id}; ${outlook}`);
  throw await Promise.race([failed, lastingDenial(democracy, name, "schedule")]);
}

/**
 * Handles the signals that ask `exec` to stop. The first closes the member, which gives a running command up to
 * `patience` ms to finish. The second stops the command. The member also closes if it is unable to start the command.
 * `code` resolves with the exit code once the member has closed.
 */
function closeWhenAsked(
  { democracy, plan, signals, tell }: JobExecution,
  command: JobCommand,
): { readonly code: Promise<number>; hasBegun(): boolean } {
  let firstAt: number | undefined;
  const code = new Promise<number>((resolve, reject) => {
    const receive = (name: NodeJS.Signals, { ends }: { readonly ends: boolean }): void => {
      if (!ends) return command.guarded?.signal(name, { ends });
      if (firstAt === undefined) {
        firstAt = performance.now();
        command.closedBy = name;
        if (command.isRunning) tell(`Waiting up to ${plan.patience} ms for the command; a second signal stops it`);
        const graceful = signals.isReplaced ? { graceful: true } : {};
        democracy.close(graceful).then(() => resolve(exitCodeOf(name)), reject);
      } else if (command.isRunning && performance.now() - firstAt >= ECHO_TIME) {
        tell("Stopping the command");
        command.stop();
      }
    };
    signals.recipient = { signal: receive };
    // A close that is awaited from within the run resolves early, so the caller awaits it again before it exits.
    command.onUnable = (exitCode) => {
      firstAt ??= performance.now();
      democracy.close().then(() => resolve(exitCode), reject);
    };
  });
  return { code, hasBegun: () => firstAt !== undefined };
}
