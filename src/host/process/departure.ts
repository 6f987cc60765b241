/**
 * Closes a member when its process ends, on a signal or at an exit.
 *
 * @module
 */

import { onAbort } from "../../base/abort.ts";
import type { ResolvedOptions } from "../../options/resolved_options.ts";
import type { ElectionHandle } from "../election_handle.ts";
import { atExit } from "./exit.ts";
import type { Host } from "../host.ts";
import { warnOfProcessOne } from "./process_one.ts";
import { closeOn } from "./signals.ts";
import type { Log } from "../../base/log/events.ts";

/** The signal that a platform sends when it replaces this process. */
const REPLACED = "SIGTERM";
const UNRECORDED = "This voter's process exits before close() has resolved, so the witness may not learn of its end. " +
  'Await close() before the exit, or successors may wait for one "outage"';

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
 * Closes the member on its signals and at the exit, and returns a function that calls off the latter. A member that a test
 * simulates does not end with the process.
 */
export function closeWithProcess(member: ClosableMember, options: ResolvedOptions, isSimulated: boolean): () => void {
  const callOff = isSimulated ? (): void => {} : departAtExit(member, options);
  if (!isSimulated) warnOfLostSignal(member, options);
  closeOnSignals(member, options);
  return callOff;
}

/** Closes the member on its `signals` and its `signal`. */
function closeOnSignals(member: ClosableMember, { signals, signal, witness }: ResolvedOptions): void {
  const isRecorded = witness !== undefined;
  if (signals.length > 0) {
    const close = async (name: NodeJS.Signals, isInsistent: boolean): Promise<boolean> => {
      if (isInsistent) { for (const { running } of member.handles()) running.abandon(); }
      await member.end({ graceful: name === REPLACED || (isRecorded && !isInsistent) });
      // Without a witness, released programs rely on dying by the signal.
      return isRecorded;
    };
    onAbort(member.over, closeOn(signals, close));
  }
  if (signal !== undefined) onAbort(member.over, onAbort(signal, () => member.end({ graceful: isRecorded, signal })));
}

/** Warns if a member that should record its end on SIGTERM may never get that signal. */
function warnOfLostSignal({ log }: ClosableMember, { signals, witness }: ResolvedOptions): void {
  if (witness !== undefined && signals.includes(REPLACED)) {
    warnOfProcessOne((text) => log("warn", "configuration", text));
  }
}

/** Hands over when the process exits, unless `handOverOnExit` is off. Returns a function that calls that off. */
function departAtExit(member: ClosableMember, { witness, handOverOnExit }: ResolvedOptions): () => void {
  const nothing = (): void => {};
  // The witness runs on this thread, which does nothing asynchronous any more.
  const warn = (): void => {
    if (witness !== undefined && !member.host.isEndProvable && member.isVoter()) {
      member.log("warn", "end-unrecorded", UNRECORDED);
    }
  };
  if (!handOverOnExit) {
    return witness === undefined
      ? nothing
      : atExit({ leave: warn, handOver: nothing, flush: nothing, settle: nothing });
  }
  return atExit({
    leave: () => {
      warn();
      void member.end({ graceful: false });
      // Work ends with the process, which cannot wait for it.
      void member.leave();
    },
    handOver: () => member.handles().forEach((handle) => handle.abandon()),
    flush: (ms) => member.host.flush(ms),
    settle: (ms) => member.host.settle(ms),
  });
}
