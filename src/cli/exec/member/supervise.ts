/**
 * The member's duties while a command runs under its guard (guard.ts), the process that kills the command before the
 * lease ends.
 *
 * @module
 */

import process from "node:process";
import { clearTimeout, setTimeout } from "node:timers";
import { ON_CHANGING } from "../../../base/change_advice.ts";
import { onAbort } from "../../../base/abort.ts";
import type { ResignReason } from "../../../core/effect.ts";
import { resignReasonOf } from "../../../host/work/resign_reason.ts";
import type { PreparedLeave } from "../../../ipc/prepared_leave.ts";
import { CancelledRun } from "../../../jobs/context.ts";
import type { GuardedCommand, Outcome, Renewal } from "./guarded_command.ts";
import { type Lease, leftOf, type Timing } from "../shared/timing.ts";

/**
 * The reasons to resign for which the member keeps its lease until the work has ended, so that the command can have its
 * grace period. After any other reason, another member may lead at once.
 */
const HAND_OVERS: readonly ResignReason[] = ["requested", "closed"];

/**
 * Returns the function that answers the guard's question of how much lease is left. `signal` aborts when the lead ends,
 * and `remaining` returns ms.
 */
export function renewalsOf(
  { token, signal, remaining }: { readonly token: number; readonly signal: AbortSignal; remaining(): number },
  leave: () => PreparedLeave,
): () => Renewal {
  let last: Lease = { until: -Infinity, wallUntil: -Infinity };
  return () => {
    const now = performance.now();
    const wall = Date.now();
    // During a hand-over `remaining()` is 0, although the member keeps its lease until the command has ended. So go on
    // counting down the last lease that it reported.
    if (!isHandOver(signal)) {
      const reported = remaining();
      last = { until: now + reported, wallUntil: wall + reported };
    }
    const left = Math.max(0, leftOf(last, now, wall));
    return { remaining: left, token: left > 0 ? token : 0, leave: leave() };
  };
}

/** Whether the lead was given up on purpose. */
export function isHandOver(signal: AbortSignal): boolean {
  return HAND_OVERS.some((each) => each === resignReasonOf(signal));
}

/**
 * Whether a job's signal has aborted because of its time limit or an operator's cancel. In both cases the run still has
 * its lease.
 */
export function isCutShort({ aborted, reason }: AbortSignal): boolean {
  return aborted && (Object(reason).name === "TimeoutError" || reason instanceof CancelledRun);
}

/** The cause to tell the user if {@linkcode hasLeaseRunLow}. */
export const LEASE_RAN_LOW =
  `the lease was not renewed in time. Unless other voters or the store are down, raise --timeout. ${ON_CHANGING.timeout}`;

/** Whether a command that was stopped owes that to a late renewal of the lease. `remaining` is in ms. */
export function hasLeaseRunLow(
  guarded: GuardedCommand,
  signal: AbortSignal,
  remaining: number,
  { margin }: Timing,
): boolean {
  if (guarded.isStoppedByGuard || resignReasonOf(signal) === "lease-expired") return true;
  // Without time for a grace period, the command can be killed before the guard's report is sent or read.
  return !signal.aborted && remaining > 0 && remaining <= margin;
}

const LEASE_TOO_SHORT = "Gives up the lead, because the lease leaves no time for the command's grace period. That " +
  "happens while most voters have a shorter --timeout";

/** One run of a command under a lease. */
interface Supervised {
  readonly signal: AbortSignal;
  readonly renewals: () => Renewal;
  /** The ms between SIGTERM and SIGKILL at a job's time limit or cancel. The end of the lease cuts them short. */
  readonly overtime?: number;
}

/** Lets the command start, stops it when `signal` aborts, and resolves once its processes are gone. */
export async function supervise(
  guarded: GuardedCommand,
  { signal, renewals, overtime }: Supervised,
  timing: Timing,
  tell: (message: string) => void,
): Promise<Outcome> {
  const stopListening = onAbort(signal, () => {
    if (isCutShort(signal)) {
      const cause = signal.reason instanceof CancelledRun ? "is cancelled" : "has run out of time";
      tell(`The command ${cause}: it gets SIGTERM, and SIGKILL after ${overtime} ms`);
      void guarded.terminate(overtime);
    } else if (isHandOver(signal)) void guarded.terminate();
    else guarded.kill();
  });
  // If this process exits, as after an uncaught error, the member gives up the lead in its own `exit` listener. The
  // command must be dead before that, so it is killed first and gets no grace period.
  const kill = (): void => guarded.kill();
  process.prependListener("exit", kill);
  let timer: ReturnType<typeof setTimeout> | undefined;
  // The guard starts the command only once the lease leaves time to stop it. A lease that is shorter must have been
  // renewed within that same time.
  const needed = timing.margin + timing.grace;
  let givesUpAt = performance.now() + needed;
  const watch = (): void => {
    const { remaining } = renewals();
    if (remaining >= needed || signal.aborted) givesUpAt = Infinity;
    else if (remaining > timing.margin && performance.now() > givesUpAt) {
      givesUpAt = Infinity;
      tell(LEASE_TOO_SHORT);
      void guarded.terminate();
    }
    // The member also kills the command shortly before the lease ends, in case the guard is stopped, as by SIGSTOP.
    const left = remaining - timing.margin / 2;
    if (left <= 0) guarded.kill();
    else timer = setTimeout(watch, Math.min(left, timing.period));
  };
  watch();
  guarded.arm();
  const outcome = await guarded.outcome;
  clearTimeout(timer);
  process.off("exit", kill);
  stopListening();
  if (guarded.hasKilledChildren) {
    tell("Killed the processes that the command left running; --patience gives them longer");
  } else if (guarded.hasStoppedLeftovers) {
    tell("Stopped the processes that the command left running; a command must stay in the foreground until they end");
  }
  return outcome;
}
