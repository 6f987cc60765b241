/**
 * Runs a command only while this member leads.
 *
 * The command must be gone before the lease expires. A separate guard process polls the remaining lease time. It sends
 * SIGTERM when there is just enough time left for a shutdown, and sends SIGKILL to the whole process group before the
 * deadline. If the guard is killed, the member kills the group. If the member is killed or stopped, the guard does. A
 * new leader waits briefly before it starts the command, to cover immediate handovers.
 *
 * This cannot protect against pausing a whole machine or container, because the command may resume before the guard
 * does. The fencing token in DEMOCRACY_TOKEN covers that case.
 *
 * @module
 */

import process from "node:process";
import { clearTimeout, setTimeout } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import type { ResignReason } from "../../core/effect.ts";
import type { Election } from "../../api/election.ts";
import type { PreparedLeave } from "../../ipc/prepared_leave.ts";
import type { CheckedDemocracy } from "../check/checked_democracy.ts";
import { withoutPasswords } from "../passwords.ts";
import type { Environment } from "../settings.ts";
import type { SignalRelay } from "./signal_relay.ts";
import { exitCodeOf } from "./signals.ts";
import { type Lease, leftOf, type Timing } from "./timing.ts";
import { GuardedCommand, type Outcome, type Renewal } from "./guarded_command.ts";

/** The command to run and its settings. */
export interface Execution {
  readonly election: Pick<Election, "id" | "token" | "isLeader" | "remaining" | "lead" | "resign">;
  /** This member's address, for display. */
  readonly source: string;
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** The variables that the command inherits. */
  readonly environment: Environment;
  readonly timing: Timing;
  readonly signals: SignalRelay;
  /** Returns the newest leave that the member has prepared. */
  readonly leave: () => PreparedLeave;
  /** Whether to exit with {@linkcode LOST} on losing leadership instead of waiting to lead again. */
  readonly once: boolean;
  /** The member, if it has a health check. */
  readonly checked: Pick<CheckedDemocracy, "drain"> | undefined;
  /** Receives status messages for the user. */
  readonly tell: (message: string) => void;
}

/** Exit code for lost leadership: `EX_TEMPFAIL` from sysexits.h. */
export const LOST = 75;
/** Shell exit codes for "not found" and "not executable". */
const NOT_FOUND = 127;
const NOT_RUNNABLE = 126;
const WHY: Readonly<Record<string, string>> = {
  ENOENT: "there is no such program at that path or in PATH",
  EACCES: "it is not executable",
};

/** Runs the command each time this member leads, until the command exits on its own. Resolves with the exit code. */
export function execute(execution: Execution): Promise<number> {
  return new Run(execution).untilOver();
}

class Run {
  readonly #execution: Execution;
  #guarded: GuardedCommand | undefined;

  constructor(execution: Execution) {
    this.#execution = execution;
    const { checked } = execution;
    if (checked !== undefined) checked.drain = () => this.#guarded?.terminate();
  }

  async untilOver(): Promise<number> {
    const { election, source, signals, once, tell } = this.#execution;
    for (;;) {
      if (!election.isLeader()) tell(`Waiting for the lead as ${election.id} at ${source}`);
      const outcome = await this.#next();
      if (outcome?.kind === "exited") return outcome.code ?? exitCodeOf(outcome.signal ?? "");
      if (outcome?.kind === "failed") {
        const why = WHY[outcome.code ?? ""] ?? outcome.message;
        tell(`Cannot run ${JSON.stringify(this.#execution.command[0])}: ${why}`);
        return outcome.code === "ENOENT" ? NOT_FOUND : NOT_RUNNABLE;
      }
      const { request } = signals;
      if (request !== undefined) return outcome?.code ?? exitCodeOf(outcome?.signal ?? request);
      // The command is gone, so let a healthier member lead.
      await election.resign();
      if (once) return LOST;
    }
  }

  /** Waits for leadership and runs the command once. Returns undefined if a signal interrupts the wait. */
  async #next(): Promise<Outcome | undefined> {
    const { election, signals: { stopped } } = this.#execution;
    try {
      return await election.lead(({ token, signal }) => this.#runLeading(token, signal), { signal: stopped });
    } catch (error) {
      if (stopped.aborted) return undefined;
      throw error;
    }
  }

  async #runLeading(token: number, lost: AbortSignal): Promise<Outcome> {
    const { command, environment, signals, timing, tell } = this.#execution;
    // After an immediate handover, the previous leader may still be killing its command.
    await sleep(timing.margin, undefined, { signal: lost }).catch(() => {});
    if (lost.aborted) return { kind: "lost" };
    tell(`Leading with token ${token}: running ${command.map(withoutPasswords).join(" ")}`);
    const given = this.#renewals(token, lost);
    const guarded = new GuardedCommand({ member: process.pid, command, timing }, environment, given);
    this.#guarded = signals.recipient = guarded;
    const end = (): void => isHandOver(lost) ? void guarded.terminate() : guarded.kill();
    lost.addEventListener("abort", end);
    // A member that crashes hands over on its way out, which leaves no time for a grace period.
    const kill = (): void => guarded.kill();
    process.prependListener("exit", kill);
    let timer: ReturnType<typeof setTimeout> | undefined;
    // A fallback in case the guard has been stopped.
    const watch = (): void => {
      const left = given().remaining - timing.margin / 2;
      if (left <= 0) guarded.kill();
      else timer = setTimeout(watch, Math.min(left, timing.period));
    };
    watch();
    guarded.arm();
    const outcome = await guarded.outcome;
    clearTimeout(timer);
    process.off("exit", kill);
    lost.removeEventListener("abort", end);
    this.#guarded = signals.recipient = undefined;
    if (guarded.hasKilledChildren) {
      tell("Killed the processes that the command left running; --patience gives them longer");
    }
    if (guarded.cancelledBy !== undefined) signals.receive(guarded.cancelledBy);
    if (outcome.kind === "lost" && signals.request === undefined) tell(`Lost the lead (token ${token})`);
    return outcome;
  }

  /** Returns the source of the answers to the guard. */
  #renewals(token: number, lost: AbortSignal): () => Renewal {
    const { election, leave } = this.#execution;
    let last: Lease = { until: -Infinity, wallUntil: -Infinity };
    return () => {
      const [now, wall] = [performance.now(), Date.now()];
      // A member that hands over reports no lease, but keeps the last one while the command ends.
      if (!isHandOver(lost)) {
        const reported = election.token === token ? election.remaining() : 0;
        last = { until: now + reported, wallUntil: wall + reported };
      }
      const remaining = Math.max(0, leftOf(last, now, wall));
      return { remaining, token: remaining > 0 ? token : 0, leave: leave() };
    };
  }
}

/** Whether the work was aborted for a voluntary hand-over. After any other loss, another member may lead at once. */
function isHandOver({ aborted, reason }: AbortSignal): boolean {
  return aborted && reason instanceof Error && reason.message.endsWith(`: ${"requested" satisfies ResignReason}`);
}
