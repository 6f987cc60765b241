/**
 * The decorators for methods of providers and controllers.
 *
 * @module
 */

import type { LeadContext } from "../host/work/lead_tasks.ts";
import type { WhileLeadingOptions } from "../host/work/leading_options.ts";
import type { JobContext } from "../jobs/context.ts";
import type { JobOptions } from "../jobs/options.ts";
import type { FiringContext, ScheduleOptions } from "../jobs/schedule.ts";
import { marking } from "./marks.ts";

/** A decorator for a method that takes either a `Context` or no argument. */
export type WorkDecorator<Context> = <Method extends (context: Context) => unknown>(
  target: object,
  key: string,
  descriptor: TypedPropertyDescriptor<Method>,
) => void;

/** Options for {@linkcode Scheduled}: those of `schedule`, and those of `@Cron` that keep their meaning. */
export interface ScheduledOptions extends Omit<ScheduleOptions, "timezone"> {
  /**
   * The name that identifies this job in the cluster, at most 60 bytes. Set it if you use a minifier, which changes the
   * default.
   *
   * @default The names of the class and the method, such as `"ReportService.send"`
   */
  readonly name?: string;
  /**
   * The time zone of the pattern, such as `"Europe/Berlin"`.
   *
   * @default The module's `timeZone`, or else UTC. If the process's zone would give other times, the bootstrap fails.
   */
  readonly timeZone?: string;
  /** An alternative to `timeZone`: the number of minutes ahead of UTC. It must be a multiple of 60. */
  readonly utcOffset?: number;
  /**
   * Whether this member never runs the job. Other members on which it is not disabled still do.
   *
   * @default false
   */
  readonly disabled?: boolean;
  /** Accepted for compatibility with `@Cron`. It has no effect, because a run always waits for the previous run. */
  readonly waitForCompletion?: true;
}

/**
 * Runs a method on one member of the cluster each time that a pattern is due, as `schedule` does. It replaces `@Cron`
 * from `@nestjs/schedule`. Invalid arguments fail the bootstrap with a `TypeError` or a `RangeError`.
 *
 * A method can have several decorators, in any order. Give each `@Scheduled` on it its own `name`. A subclass inherits
 * decorated methods unless it overrides them. Objects from `useValue` and `useFactory` are searched too.
 *
 * @param pattern A cron pattern of five fields, or six with seconds first, or an interval such as `"@every 90m"`.
 * @param options The job's name and time zone, and the options of `schedule`.
 * @returns The decorator. It throws a `TypeError` on anything but a method of an instance.
 */
export function Scheduled(pattern: string, options: ScheduledOptions = {}): WorkDecorator<FiringContext> {
  return marking({ decorator: "Scheduled", argument: pattern, options });
}

/**
 * Runs a method once in the cluster, as `runOnce` does. The bootstrap of every member waits until the method has
 * succeeded on one of them. The bootstrap fails with a `JobError` if the last attempt fails, or if the store refuses
 * the login or a permission. Invalid arguments fail the bootstrap with a `TypeError` or a `RangeError`.
 *
 * The methods run one by one: imported modules first, and from top to bottom in a class. They wait while the store is
 * down. Shards and named elections do not wait for them, so call `spread` or `election` after `await app.listen()` if
 * that work needs a migration.
 *
 * @param name Identifies the work in the cluster, at most 60 bytes. Work that has succeeded under a name is not run
 *   again.
 * @param options The retries, the time limit, and where the record is kept.
 * @returns The decorator. It throws a `TypeError` on anything but a method of an instance.
 */
export function RunOnce(name: string, options: JobOptions = {}): WorkDecorator<JobContext> {
  return marking({ decorator: "RunOnce", argument: name, options });
}

/** Options for {@linkcode WhileLeading}. */
export interface LeadingOptions extends Pick<WhileLeadingOptions, "backoff"> {
  /**
   * The name of the election in which the method runs, at most 64 bytes. A method that throws stops all work of its
   * election, so give one to each method that should fail alone.
   *
   * @default The member's default election
   */
  readonly election?: string;
}

/**
 * Calls a method each time that this member is elected, as `whileLeading` does. Its work must stop when the signal in
 * its context aborts, or it must return its clean-up. Invalid options fail the bootstrap with a `TypeError` or a
 * `RangeError`. So does a class that two modules list under the same token.
 *
 * Each instance of the class runs the method. The bootstrap does not detect a second instance if the class has a second
 * token with `useClass`, so use `useExisting` for an alias. Nor does it if a module is imported both plainly and with
 * options, or is registered twice with a new function or client in its options each time.
 *
 * To run the method on several instances on purpose, provide each under a token of its own, or register a dynamic
 * module so that each instance injects different values. A test that replaces those values with one mock must replace
 * the class too.
 *
 * @param options The election, and how long the member stays out of it after the method throws, in ms.
 * @returns The decorator. It throws a `TypeError` on anything but a method of an instance.
 */
export function WhileLeading(options: LeadingOptions = {}): WorkDecorator<LeadContext> {
  return marking({ decorator: "WhileLeading", options });
}
