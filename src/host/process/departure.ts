/**
 * Closes a member when its process ends, on a signal or at an exit.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import type { ResolvedOptions } from "../../options/resolved_options.ts";
import type { ElectionHandle } from "../election_handle.ts";
import { Latch } from "../../ipc/latch.ts";
import type { Witness } from "../witness.ts";
import { atExit, type Recording } from "./exit.ts";
import type { Host } from "../host.ts";
import { warnOfProcessOne } from "./process_one.ts";
import { closeOn, type Watch } from "./signals.ts";
import type { Log } from "../../base/log/events.ts";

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

/** The member, as far as its departure needs it. */
export interface ClosableMember {
  readonly host: Host;
  /** Aborts when the member closes or fails. */
  readonly over: AbortSignal;
  handles(): ElectionHandle[];
  /** Begins to close, or shortens a graceful close. */
  end(how: { readonly graceful: boolean; readonly signal?: AbortSignal }): Promise<void>;
  /** Leaves at once, even while work is ending. */
  leave(): Promise<void>;
  isVoter(): boolean;
  readonly log: Log;
}

/**
 * Closes the member on its signals and at the exit, and returns a function that calls off both. A member that a test
 * simulates does not end with the process.
 */
export function closeWithProcess(member: ClosableMember, options: ResolvedOptions, isSimulated: boolean): () => void {
  const signals = closeOnSignals(member, options);
  const callOff = isSimulated ? undefined : departAtExit(member, options, signals.received);
  if (!isSimulated) warnOfLostSignal(member, options);
  const { signal, witness } = options;
  if (signal !== undefined) {
    onAbort(member.over, onAbort(signal, () => member.end({ graceful: witness !== undefined, signal })));
  }
  return () => {
    signals.stop();
    callOff?.();
  };
}

function closeOnSignals(member: ClosableMember, { signals, witness }: ResolvedOptions): Watch {
  const isRecorded = witness !== undefined;
  const watch = closeOn(signals, {
    // Without a witness, released programs rely on dying by the signal.
    mayExit: isRecorded,
    close(name, isInsistent): void {
      if (isInsistent) { for (const { running } of member.handles()) running.abandon(); }
      // The work has ended, so this user is waiting for the peers or the store.
      if (isInsistent && member.over.aborted) watch.stop();
      else void member.end({ graceful: name === REPLACED || (isRecorded && !isInsistent) });
    },
    isWorking: () => !member.over.aborted && member.handles().some(({ running }) => running.isRunning),
    onUnseenListener: (name) => member.log("warn", "configuration", `${name} ${ENDS_IN_DENO}`),
  });
  onAbort(member.over, watch.noteWorkEnded);
  return watch;
}

/** Warns if a member that should record its end on SIGTERM may never get that signal. */
function warnOfLostSignal({ log }: ClosableMember, { signals, witness }: ResolvedOptions): void {
  if (witness !== undefined && signals.includes(REPLACED)) {
    warnOfProcessOne((text) => log("warn", "configuration", text));
  }
}

/** Hands over when the process exits, unless `handOverOnExit` is off. Returns a function that calls that off. */
function departAtExit(
  member: ClosableMember,
  { witness, handOverOnExit }: ResolvedOptions,
  received: Watch["received"],
): () => void {
  const nothing = (): void => {};
  const warn = (text: string): void => {
    // The successor of a deploy may be in a new container, where no proof reaches it.
    if (received.has(REPLACED) || !member.host.isEndProvable) member.log("warn", "end-unrecorded", text);
  };
  const record = (): Recording | undefined => {
    if (witness === undefined) return;
    if (received.size > 0 && handOverOnExit && member.host.hasWitnessThread) {
      return beginRecording(member, witness, () => warn(NO_ANSWER));
    }
    if (member.isVoter()) warn(received.size > 0 ? NO_THREAD : UNRECORDED);
  };
  if (!handOverOnExit) {
    return witness === undefined
      ? nothing
      : atExit({ record, leave: nothing, handOver: nothing, flush: nothing, settle: nothing });
  }
  return atExit({
    finishMessages: (ms) => member.host.finishMessages(ms),
    record,
    leave: () => {
      void member.end({ graceful: false });
      // Work ends with the process, which cannot wait for it.
      void member.leave();
    },
    handOver: () => member.handles().forEach((handle) => handle.abandon()),
    flush: (ms) => member.host.flush(ms),
    settle: (ms) => member.host.settle(ms),
  });
}

/** Leaves the last writes to the witness's thread, because this one does nothing asynchronous any more. */
function beginRecording(member: ClosableMember, witness: Witness, onFailure: () => void): Recording {
  // An earlier listener of the signal may have called the exit.
  void member.end({ graceful: true });
  const handles = member.handles();
  for (const { view } of handles) view.silence(true);
  const writes = handles.map((handle) => handle.lastWrite(witness));
  const coversRuns = handles.every((handle, index) => writes[index] !== undefined || !handle.isRunWorking());
  const [mayLeave, mayExit, recorded] = [new Latch(), new Latch(), new Latch()];
  member.host.post({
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
