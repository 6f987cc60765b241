/**
 * Validates and starts the decorated methods.
 *
 * @module
 */

import type { Democracy } from "../api/democracy.ts";
import { closestTo } from "../base/closest.ts";
import { describe } from "../base/errors.ts";
import { type JobHost, jobHostOf } from "../host/job_host.ts";
import type { Witness } from "../host/witness.ts";
import { lastingDenial } from "../jobs/records/denial.ts";
import { Firings } from "../jobs/rules/firings.ts";
import { DECLARE, type JobOptions, readJob } from "../jobs/options.ts";
import { runOnce } from "../jobs/run_once.ts";
import { schedule } from "../jobs/schedule.ts";
import { isObject } from "./container.ts";
import { checkCronArguments, zoneOf } from "./cron.ts";
import type { ScheduledOptions } from "./decorators.ts";
import type { Mark, MarkedMethod } from "./marks.ts";

/** What the module's options say about all decorated jobs. */
export interface JobDefaults {
  /** The time zone of each schedule that names none, such as `"Europe/Berlin"`. */
  readonly timeZone?: string;
  /**
   * Where the records of jobs are kept. A cluster with fixed voters needs it. A `FakeDemocracy` does not use it.
   *
   * @default The member's `witness`
   */
  readonly store?: Witness;
}

interface Setting extends JobDefaults {
  readonly democracy: Democracy;
  readonly host: JobHost;
}

/** A validated method. */
interface Task {
  /** The name of its job, if it is one. */
  readonly name?: string;
  start(): unknown;
}

const JOB_OPTIONS: Record<keyof JobOptions, true> = {
  store: true,
  patience: true,
  timeLimit: true,
  retries: true,
  backoff: true,
};

const SCHEDULED_OPTIONS: Record<keyof ScheduledOptions, true> = {
  ...JOB_OPTIONS,
  name: true,
  timeZone: true,
  utcOffset: true,
  disabled: true,
  waitForCompletion: true,
  catchUp: true,
  rerun: true,
  jitter: true,
  poll: true,
  onError: true,
};

function optionsOf({ options }: Mark): object {
  if (!isObject(options)) throw DECLARE.wrongType("options", "an object", options);
  return options;
}

function checkNames(options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((key) => !known.includes(key));
  if (unknown === undefined) return;
  const meant = closestTo(unknown, known);
  const { message } = DECLARE.wrongType("options", `among ${known.join(", ")}`, unknown);
  throw new TypeError(meant === undefined ? message : `${message}. Did you mean "${meant}"?`);
}

function scheduledTask(method: MarkedMethod, { democracy, store, timeZone }: Setting): Task | undefined {
  const given: ScheduledOptions = optionsOf(method);
  checkCronArguments(method.argument, given);
  checkNames(given, Object.keys(SCHEDULED_OPTIONS));
  const { name = method.path, disabled, timeZone: _zone, utcOffset: _offset, waitForCompletion: _waits, ...rest } =
    given;
  if (disabled) return undefined;
  if (given.name === undefined && method.className === "") {
    throw DECLARE.wrongType("name", "given in a nameless class", undefined);
  }
  const { pattern } = new Firings(method.argument);
  const options = { ...rest, store: rest.store ?? store, timezone: zoneOf(pattern, given, timeZone) };
  // These fail before a migration has run, which `schedule` would not.
  new Firings(pattern, options.timezone);
  readJob(democracy, name, method.work, options, Object.keys(options));
  return { name, start: () => schedule(democracy, name, pattern, method.work, options) };
}

function onceTask(method: MarkedMethod, { democracy, store }: Setting): Task {
  const given: JobOptions = optionsOf(method);
  const options = { ...given, store: given.store ?? store };
  const { name } = readJob(democracy, method.argument, method.work, options, []);
  return {
    name,
    start: () => Promise.race([runOnce(democracy, name, method.work, options), lastingDenial(democracy, name, "run")]),
  };
}

function leadingTask(method: MarkedMethod, { democracy, host }: Setting): Task {
  const options = optionsOf(method);
  checkNames(options, ["backoff"]);
  return {
    async start(): Promise<void> {
      const ended = democracy.whileLeading(method.work, options);
      // Invalid options have rejected it already. Later, only a failure of the member does.
      await Promise.race([ended, undefined]);
      ended.catch((err) =>
        host.log("warn", "work-failed", `${method.path} no longer runs, because the member has failed`, { err })
      );
    },
  };
}

/** In the order of their start. */
const TASKS: Record<Mark["decorator"], (method: MarkedMethod, setting: Setting) => Task | undefined> = {
  RunOnce: onceTask,
  Scheduled: scheduledTask,
  WhileLeading: leadingTask,
};

/** Adds the method to the message of an invalid argument. */
function blaming({ decorator, path }: MarkedMethod, error: unknown): unknown {
  if (!(error instanceof TypeError || error instanceof RangeError)) return error;
  const Type = error instanceof TypeError ? TypeError : RangeError;
  return new Type(`@${decorator} on ${path} is invalid. ${error.message}`);
}

function tasksOf(methods: readonly MarkedMethod[], setting: Setting): Map<MarkedMethod, Task> {
  const tasks = new Map<MarkedMethod, Task>();
  const owners = new Map<string, string>();
  for (const [decorator, taskOf] of Object.entries(TASKS)) {
    for (const method of methods.filter((each) => each.decorator === decorator)) {
      try {
        const task = taskOf(method, setting);
        if (task !== undefined) tasks.set(method, task);
        if (task?.name === undefined) continue;
        if (owners.has(task.name)) {
          throw new TypeError(
            `${owners.get(task.name)} already has the name ${describe(task.name)}. Give each job its own, and list a ` +
              "class among the providers of only one module",
          );
        }
        owners.set(task.name, method.path);
      } catch (error) {
        throw blaming(method, error);
      }
    }
  }
  return tasks;
}

/** Validates all methods, waits for each that runs once, and then starts the others. */
export async function startMarked(
  democracy: Democracy,
  methods: readonly MarkedMethod[],
  { timeZone, store }: JobDefaults,
): Promise<void> {
  const host = jobHostOf(democracy);
  if (host === undefined) {
    throw new TypeError(`Cannot start: the member must be a Democracy or a FakeDemocracy, got ${describe(democracy)}`);
  }
  for (
    const [method, task] of tasksOf(methods, { democracy, host, timeZone, store: host.isFake ? undefined : store })
  ) {
    try {
      await task.start();
    } catch (error) {
      throw blaming(method, error);
    }
  }
}
