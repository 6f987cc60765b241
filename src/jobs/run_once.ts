/**
 * Work that succeeds once in a cluster.
 *
 * @module
 */

import type { Democracy } from "../api/democracy.ts";
import { onAbort } from "../base/abort.ts";
import { ClosedError, describe } from "../base/errors.ts";
import type { JobContext } from "./context.ts";
import { Job } from "./runs/job.ts";
import { Once } from "./runs/once.ts";
import { DECLARE, type JobOptions, readJob } from "./options.ts";
import { nextTask } from "../base/real_timers.ts";
import { unlessAborted } from "../base/waits.ts";
import { MemberJobs } from "./member/member_jobs.ts";
import type { Declared, JobStatus } from "./status.ts";

const FINISHED = { result: Promise.resolve(), isActive: (): boolean => false, whileUnrecorded(): void {} };

/** Options for {@linkcode runOnce}. */
export interface RunOnceOptions extends JobOptions {
  /** Ends the wait on this member, and aborts the work if it runs here. */
  readonly signal?: AbortSignal;
}

/**
 * Runs `work` on one member, and resolves on every member once it has succeeded, also on those that start later. The
 * work runs again only if it throws, or if its run is lost before the outcome is recorded: its runner dies, loses
 * its lease, or closes and runs out of `patience`.
 *
 * While an operator has paused the job, the call waits. If this member has a pending call with the same name, the
 * second call shares its result.
 *
 * A call after a failure gets all its attempts again. But if the last attempt has crashed the only member, the next
 * call only records that failure, and rejects without running the work.
 *
 * @param democracy The member.
 * @param name Stands for this work for good, at most 60 bytes.
 * @param work The work. Its result is ignored.
 * @param options Where the record is kept, and how long the work may delay a close.
 * @returns A promise that resolves once the success is recorded. It rejects with a `JobError` after the last attempt,
 * or if the job cannot be recorded for good, as in a Redis that evicts any key.
 * @throws {TypeError | RangeError} If an argument is invalid, there is no store, the member has no `cluster`, or a
 * schedule has the name.
 * @throws {WitnessError} If the store is that of `local()` on a hosting platform, without `directory`.
 * @throws {ClosedError} As a rejection, if the member's close has begun, and its work and jobs end before the success.
 * If the work has already begun, the call can reject with that work's error instead.
 *
 * @example
 * ```ts
 * import { Democracy } from "@polis/democracy";
 * import { runOnce } from "@polis/democracy/jobs";
 * import { local } from "@polis/democracy/witness";
 *
 * await using democracy = new Democracy(local("inventory"));
 * await runOnce(democracy, "migration-42", ({ attempt }) => console.log(`Migrating, attempt ${attempt}`));
 * ```
 */
export function runOnce(
  democracy: Democracy,
  name: string,
  work: (context: JobContext) => unknown,
  options: RunOnceOptions = {},
): Promise<void> {
  const settings = readJob(democracy, name, work, options, ["signal"]);
  const { signal } = options;
  if (signal !== undefined && typeof signal?.aborted !== "boolean") {
    throw DECLARE.wrongType("signal", "an AbortSignal", signal);
  }
  const { declared } = MemberJobs.of(settings.host);
  const earlier = declared.get(name);
  if (earlier?.isActive()) {
    if (earlier.result === undefined) throw DECLARE.wrongType("name", "one that no schedule has", name);
    return unlessAborted(earlier.result, signal);
  }
  const job = new Job(settings);
  const stopListening = signal && onAbort(signal, () => void job.stop(signal.reason));
  const hasEnded = settings.host.over.aborted;
  const explain = async (cause: unknown): Promise<never> => {
    if (hasEnded) await nextTask();
    if (cause !== settings.host.over.reason || Object(cause).code !== "closed") throw cause;
    throw new ClosedError(`Cannot wait for the job ${describe(name)}: its member was closed, as by a signal`, {
      cause,
    });
  };
  const once = new Once(job, work, signal);
  const settled = once.untilSettled(earlier?.status().last?.outcome === "succeeded");
  const stopped = unlessAborted(settled, signal).catch(explain).finally(() => {
    stopListening?.();
    void job.stop(undefined);
  });
  // The caller's promise gets no handler here, so that a failure that nobody awaits is still reported.
  const result = stopped.then();
  const status = (): JobStatus => once.status();
  declared.set(name, {
    store: settings.store,
    counts: job.counts,
    result,
    status,
    isActive: () => !job.signal.aborted,
    whileUnrecorded: (listener) => job.whileUnrecorded(listener),
  });
  // The entry is replaced only once the loop has ended too, because an aborted run records its outcome after the
  // caller's promise has rejected.
  void Promise.allSettled([settled, stopped]).then(() => {
    if (declared.get(name)?.result === result) declared.set(name, finishedJob(settings.store, job.counts, status()));
  });
  return result;
}

/**
 * Returns the entry of an ended job for the member's list. It lets the job, its work and its error be garbage
 * collected.
 */
function finishedJob(store: Declared["store"], counts: Declared["counts"], status: JobStatus): Declared {
  return { store, counts, status: () => ({ ...status }), ...FINISHED };
}
