/**
 * Runs a command only while this member leads.
 *
 * The command must be gone before the lease expires. A separate guard process polls the remaining lease time. It sends
 * SIGTERM when there is just enough time left for a shutdown, and sends SIGKILL to all its processes before the
 * deadline. If the guard is killed, the member kills them. If the member is killed or stopped, the guard does. A
 * new leader waits briefly before it starts the command, to cover immediate handovers.
 *
 * This cannot protect against pausing a whole machine or container, because the command may resume before the guard
 * does. The fencing token in DEMOCRACY_TOKEN covers that case.
 *
 * @module
 */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import type { Election } from "../../../api/election.ts";
import type { PreparedLeave } from "../../../ipc/prepared_leave.ts";
import type { CheckedDemocracy } from "../../check/checked_democracy.ts";
import { commandLineOf } from "../../errors/passwords.ts";
import type { Environment } from "../../settings/settings.ts";
import type { LeadHold } from "./lead_hold.ts";
import type { KillMode } from "../shared/protocol.ts";
import type { SignalRelay } from "./signal_relay.ts";
import { exitCodeOf } from "../shared/signals.ts";
import { whyUnstarted } from "./start_failure.ts";
import { hasLeaseRunLow, isHandOver, LEASE_RAN_LOW, renewalsOf, supervise } from "./supervise.ts";
import type { Timing } from "../shared/timing.ts";
import { GuardedCommand, type Outcome } from "./guarded_command.ts";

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
  readonly killMode?: KillMode;
  readonly signals: SignalRelay;
  readonly hold: LeadHold;
  /**
   * Returns the newest datagrams with which the member's departure can be announced to its peers if its process dies.
   */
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

const CUT_SHORT = "Cut the command's shutdown short, because the lease was running out, as when most fixed voters " +
  "stop together. --patience cannot outlast the lease, so stop the members one at a time";

/** Runs the command each time this member leads, until the command exits on its own. Resolves with the exit code. */
export function execute(execution: Execution): Promise<number> {
  return new Run(execution).untilOver();
}

class Run {
  readonly #execution: Execution;
  #guarded: GuardedCommand | undefined;

  constructor(execution: Execution) {
    this.#execution = execution;
    const { checked, timing } = execution;
    // The member renews its lease until the command has ended. If that fails, the guard stops the command in time.
    if (checked !== undefined) checked.drain = () => this.#guarded?.terminate(timing.patience);
  }

  async untilOver(): Promise<number> {
    const { election, source, signals, once, tell } = this.#execution;
    for (;;) {
      if (!election.isLeader()) tell(`Waiting for the lead as ${election.id} at ${source}`);
      const outcome = await this.#next();
      if (outcome?.kind === "exited") return outcome.code ?? exitCodeOf(outcome.signal ?? "");
      if (outcome?.kind === "failed") {
        tell(whyUnstarted(this.#execution.command, outcome));
        return outcome.exitCode;
      }
      const { request } = signals;
      if (request !== undefined) return outcome?.code ?? exitCodeOf(outcome?.signal ?? request);
      // The command was stopped because the lease was lost or nearly so. Resign, so that a healthier member can lead.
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
    const { command, election, environment, hold, killMode, leave, signals, timing, tell } = this.#execution;
    // After an immediate handover, the previous leader may still be killing its command.
    await sleep(timing.margin, undefined, { signal: lost }).catch(() => {});
    if (lost.aborted) return { kind: "lost" };
    tell(`Leading with token ${token}: running ${commandLineOf(command)}`);
    const remaining = (): number => election.token === token ? election.remaining() : 0;
    const renewals = renewalsOf({ token, signal: lost, remaining }, leave);
    const guarded = new GuardedCommand({ member: process.pid, command, timing, killMode }, environment, renewals);
    this.#guarded = signals.recipient = guarded;
    const outcome = await hold.during(() => supervise(guarded, { signal: lost, renewals }, timing, tell));
    this.#guarded = signals.recipient = undefined;
    if (guarded.cancelledBy !== undefined) signals.receive(guarded.cancelledBy);
    if (outcome.kind !== "lost") return outcome;
    if (signals.request === undefined) {
      const cause = hasLeaseRunLow(guarded, lost, remaining(), timing) ? `: ${LEASE_RAN_LOW}` : "";
      tell(`Lost the lead (token ${token})${cause}`);
    } else if (!isHandOver(lost) && remaining() <= timing.grace + timing.margin) tell(CUT_SHORT);
    return outcome;
  }
}
