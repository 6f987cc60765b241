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
import { clearInterval, setInterval } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import type { Election } from "../../election.ts";
import type { PreparedLeave } from "../../worker/prepared_leave.ts";
import type { CheckedDemocracy } from "../check/checked_democracy.ts";
import { ENDING_SIGNALS, exitCodeOf, OTHER_SIGNALS } from "./signals.ts";
import type { Timing } from "./timing.ts";
import { GuardedCommand, type Outcome, type Renewal } from "./guarded_command.ts";

/** The command to run and its settings. */
export interface Execution {
  readonly election: Election;
  /** This member's address, for display. */
  readonly source: string;
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly timing: Timing;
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
export async function execute(execution: Execution): Promise<number> {
  const run = new Run(execution);
  try {
    return await run.untilOver();
  } finally {
    run.release();
  }
}

class Run {
  readonly #execution: Execution;
  readonly #stop = new AbortController();
  readonly #handlers = new Map<NodeJS.Signals, () => void>();
  #stoppedBy: string | undefined;
  #guarded: GuardedCommand | undefined;

  constructor(execution: Execution) {
    this.#execution = execution;
    const { checked, timing } = execution;
    if (checked !== undefined) checked.drain = () => this.#guarded?.terminate(timing.grace);
    for (const name of ENDING_SIGNALS) this.#handlers.set(name, () => this.#end(name));
    for (const name of OTHER_SIGNALS) this.#handlers.set(name, () => this.#guarded?.signal(name, { ends: false }));
    for (const [name, handler] of this.#handlers) process.on(name, handler);
  }

  async untilOver(): Promise<number> {
    const { election, source, once, tell } = this.#execution;
    for (;;) {
      if (!election.isLeader()) tell(`Waiting for the lead as ${election.id} at ${source}`);
      const outcome = await this.#next();
      if (outcome?.kind === "exited") return outcome.code ?? exitCodeOf(outcome.signal ?? "");
      if (outcome?.kind === "failed") {
        const why = WHY[outcome.code ?? ""] ?? outcome.message;
        tell(`Cannot run ${JSON.stringify(this.#execution.command[0])}: ${why}`);
        return outcome.code === "ENOENT" ? NOT_FOUND : NOT_RUNNABLE;
      }
      if (this.#stoppedBy !== undefined) return outcome?.code ?? exitCodeOf(outcome?.signal ?? this.#stoppedBy);
      // The command is gone, so let a healthier member lead.
      await election.resign();
      if (once) return LOST;
    }
  }

  release(): void {
    for (const [name, handler] of this.#handlers) process.off(name, handler);
  }

  /** Waits for leadership and runs the command once. Returns undefined if a signal interrupts the wait. */
  async #next(): Promise<Outcome | undefined> {
    try {
      return await this.#execution.election.lead(({ token, signal }) => this.#runLeading(token, signal), {
        signal: this.#stop.signal,
      });
    } catch (error) {
      if (this.#stop.signal.aborted) return undefined;
      throw error;
    }
  }

  async #runLeading(token: number, lost: AbortSignal): Promise<Outcome> {
    const { command, election, timing, tell } = this.#execution;
    const given = (): Renewal => {
      const remaining = election.token === token ? election.remaining() : 0;
      return { remaining, token: remaining > 0 ? token : 0, leave: this.#execution.leave() };
    };
    // After an immediate handover, the previous leader may still be killing its command.
    await sleep(timing.margin, undefined, { signal: lost }).catch(() => {});
    if (lost.aborted) return { kind: "lost" };
    tell(`Leading with token ${token}: running ${command.join(" ")}`);
    const guarded = new GuardedCommand({ member: process.pid, command, timing }, given);
    this.#guarded = guarded;
    const kill = (): void => guarded.kill();
    lost.addEventListener("abort", kill);
    // A fallback in case the guard has been stopped.
    const watch = setInterval(() => given().remaining > timing.margin / 2 || guarded.kill(), timing.period);
    guarded.arm();
    const outcome = await guarded.outcome;
    clearInterval(watch);
    lost.removeEventListener("abort", kill);
    this.#guarded = undefined;
    if (outcome.kind === "lost" && this.#stoppedBy === undefined) tell(`Lost the lead (token ${token})`);
    return outcome;
  }

  #end(name: NodeJS.Signals): void {
    this.#stoppedBy ??= name;
    if (this.#guarded === undefined) this.#stop.abort();
    else this.#guarded.signal(name, { ends: true });
  }
}
