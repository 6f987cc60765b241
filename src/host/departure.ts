/**
 * Closes a member when its process ends, on a signal (`signals.ts`) or at an exit (`exit.ts`).
 *
 * A voter with a witness should _record its end_ there, or its successors may have to wait for one `outage`. After a
 * signal, `close()` does that. If the application exits before `close()` has resolved, its thread runs no more
 * asynchronous code, so the last writes go through the witness's thread (see `src/relay/relay.ts`).
 *
 * @module
 */

import { onAbort } from "../base/abort.ts";
import type { ResolvedOptions } from "../options/resolved_options.ts";
import type { ElectionHandle } from "./election_handle.ts";
import { Latch } from "../ipc/latch.ts";
import type { Witness } from "../contracts/witness.ts";
import { atExit, type Recording } from "./process/exit.ts";
import type { CloseRequest } from "./life.ts";
import type { LoopClient } from "./loop_client.ts";
import { jobOf } from "./occupant.ts";
import { warnOfProcessOne } from "./process/process_one.ts";
import { closeOn, type Watch } from "./process/signals.ts";
import { holdClosedErrors } from "./process/uncaught.ts";
import type { Log } from "../base/log/events.ts";

/** The signal that a platform sends when it replaces this process. */
const REPLACED = "SIGTERM";
const UNRECORDED = "This voter's process exits before close() has resolved, so the witness may not learn of its end. " +
  'Await close() before the exit, or successors may wait for one "outage"';
const IN_FRAMEWORKS = 'In Next.js, set NEXT_MANUAL_SIG_HANDLE=true. In Nuxt, await it in the "close" hook';
const NO_THREAD = `${UNRECORDED}. ${IN_FRAMEWORKS}. ` +
  'An exit can write only to local() or to a witness with a URL and no "driver", outside a bundle of the JSR ' +
  'package, and with "handOverOnExit" and "isolation" at their defaults';
const NO_ANSWER =
  "This process exits before close() has resolved, and its witness has not confirmed the end in time. " +
  'The store is distant or away, CPU or memory is short, or a running job has its own "store". Successors may wait ' +
  `for one "outage", and a running job may lose an attempt. Await close() before the exit. ${IN_FRAMEWORKS}`;
const ENDS_IN_DENO = "has closed this member, and now ends the process. If a listener of Deno.addSignalListener " +
  "needs more time, set signals: [] and call close() in that listener";

/** What this module needs of a member. */
export interface ClosableMember {
  readonly loop: LoopClient;
  /** Aborts once a close has stopped waiting for the work, or the loop has died. See `life.ts`. */
  readonly over: AbortSignal;
  handles(): ElectionHandle[];
  /** Begins to close. If a graceful close is under way, a call without `graceful` stops its wait for the peers. */
  end(how: CloseRequest): Promise<void>;
  /** Leaves the cluster at once, even if the application's work has not ended. */
  leave(): Promise<void>;
  /** Hands over the work that the application has declared, if there is any. The member stays open, and votes. */
  handOverWork(): void;
  isVoter(): boolean;
  /** Whether the member has begun to give way. The application's drain closes it after its last request. */
  isDraining(): boolean;
  hasCloseBegun(): boolean;
  readonly log: Log;
}

/**
 * Arranges for the member to close on its `signals`, on the abort of its `signal`, and at the process's exit. Returns a
 * function that removes the handlers for the signals and the exit. `isSimulated` is for a member of
 * `@polis/democracy/testing`, which gets no handler for the exit.
 */
export function closeWithProcess(member: ClosableMember, options: ResolvedOptions, isSimulated: boolean): () => void {
  const signals = closeOnSignals(member, options);
  const removeExitHook = isSimulated ? undefined : departAtExit(member, options, signals.received);
  if (!isSimulated) warnOfLostSignal(member, options);
  const { signal, witness } = options;
  if (signal !== undefined) {
    onAbort(member.over, onAbort(signal, () => member.end({ graceful: witness !== undefined, cause: signal })));
  }
  return () => {
    signals.stop();
    removeExitHook?.();
  };
}

function closeOnSignals(member: ClosableMember, { signals, yieldsSignals, witness }: ResolvedOptions): Watch {
  const isRecorded = witness !== undefined;
  let release: ((isFatal: boolean) => void) | undefined;
  const isYielding = (): boolean => yieldsSignals && !member.hasCloseBegun();
  const watch = closeOn(signals, {
    onSignal: () => release ??= holdClosedErrors(member.hasCloseBegun),
    close(name, { isTaken, isInsistent }): void {
      if (isTaken && member.isDraining() && (isYielding() || !isInsistent)) return;
      // The program may still publish, so it closes the member itself. If it never does, SIGKILL would cut the work off.
      if (isTaken && isYielding()) return name === REPLACED ? member.handOverWork() : undefined;
      if (isInsistent) { for (const { running } of member.handles()) running.abandon(); }
      // The work has ended, so only the peers or the store hold up the close. A second Ctrl-C stops waiting for them.
      if (isInsistent && member.over.aborted) watch.stop();
      else void member.end({ graceful: name === REPLACED || (isRecorded && !isInsistent), cause: name });
    },
    // Only what a close waits for counts. `isBusy` would include work that is abandoned.
    isWorking: () => !isYielding() && !member.over.aborted && member.handles().some(({ running }) => running.isRunning),
    onUnseenListener: (name) => member.log("warn", "configuration", `${name} ${ENDS_IN_DENO}`),
  });
  onAbort(member.over, watch.noteWorkEnded);
  return {
    ...watch,
    stop(): void {
      const isFatal = watch.isFatal();
      watch.stop();
      release?.(isFatal);
    },
  };
}

/** Warns if a member that should record its end on SIGTERM may never get that signal. */
function warnOfLostSignal({ log }: ClosableMember, { signals, witness }: ResolvedOptions): void {
  if (witness !== undefined && signals.includes(REPLACED)) {
    warnOfProcessOne((text) => log("warn", "configuration", text));
  }
}

/**
 * Registers the member for the process's exit, and returns a function that unregisters it. If `handOverOnExit` is off,
 * the exit only warns of a voter's end that the witness has not recorded.
 */
function departAtExit(
  member: ClosableMember,
  { witness, handOverOnExit }: ResolvedOptions,
  received: Watch["received"],
): () => void {
  const nothing = (): void => {};
  const warn = (text: string): void => {
    // Normally no warning is needed if a successor on this machine can prove that this process has ended. But SIGTERM
    // suggests a deploy, whose successor may run in a new container and lack that proof.
    if (received.has(REPLACED) || !member.loop.isEndProvable) member.log("warn", "end-unrecorded", text);
  };
  const record = (): Recording | undefined => {
    if (witness === undefined) return;
    if (received.size > 0 && handOverOnExit && member.loop.hasWitnessThread) {
      return beginRecording(member, witness, () => warn(NO_ANSWER));
    }
    if (member.isVoter()) warn(received.size > 0 ? NO_THREAD : UNRECORDED);
  };
  if (!handOverOnExit) {
    return witness === undefined
      ? nothing
      : atExit({ record, finishMessages: nothing, leave: nothing, handOver: nothing, flush: nothing, settle: nothing });
  }
  return atExit({
    finishMessages: (ms) => member.loop.finishMessages(ms),
    record,
    leave: () => {
      void member.end({ graceful: false });
      // `end` would wait for the requests before the abort, and for the work before it leaves. An exit cannot wait.
      for (const handle of member.handles()) handle.abort("closed");
      void member.leave();
    },
    handOver: () => member.handles().forEach((handle) => handle.abandon()),
    flush: (ms) => member.loop.flush(ms),
    settle: (ms) => member.loop.settle(ms),
  });
}

/**
 * Has the witness's thread make the member's last writes, and returns the calls that block until they are stored. The
 * application's thread cannot make them, because it runs no asynchronous code during an exit.
 */
function beginRecording(member: ClosableMember, witness: Witness, onFailure: () => void): Recording {
  // The close may not have begun, if a listener of the application got the signal first and exited at once.
  void member.end({ graceful: true });
  const handles = member.handles();
  for (const { view } of handles) view.silence(true);
  const jobs = handles.flatMap((handle) => jobOf(handle) ?? []);
  const writes = jobs.map((job) => job.lastWrite(witness));
  // Whether every running job has a last write. A job with a `store` of its own has none.
  const coversRuns = jobs.every((job, index) => writes[index] !== undefined || !job.isWorking());
  const mayLeave = new Latch();
  const mayExit = new Latch();
  const recorded = new Latch();
  member.loop.post({
    type: "exit",
    writes: writes.filter((write) => write !== undefined),
    hasRuns: !coversRuns || writes.some((write) => write !== undefined),
    mayLeave: mayLeave.buffer,
    mayExit: mayExit.buffer,
    recorded: recorded.buffer,
  });
  return {
    beforeLeave: (ms) => mayLeave.wait(ms) && coversRuns,
    afterLeave(ms): void {
      if (!mayExit.wait(ms) || !recorded.wait(0)) onFailure();
    },
  };
}
