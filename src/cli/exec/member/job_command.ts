/**
 * The work of `exec --job`. Each attempt runs the command under a guard (guard.ts), a process that kills the command
 * before the job's lease ends.
 *
 * @module
 */

import process from "node:process";
import { sleep } from "../../../base/waits.ts";
import { type JobContext, StoppedRun } from "../../../jobs/context.ts";
import { commandLineOf } from "../../errors/passwords.ts";
import type { Execution } from "./execute.ts";
import { GuardedCommand, type Outcome } from "./guarded_command.ts";
import { exitCodeOf } from "../shared/signals.ts";
import { whyUnstarted } from "./start_failure.ts";
import { hasLeaseRunLow, isCutShort, LEASE_RAN_LOW, renewalsOf, supervise } from "./supervise.ts";
import { sweepTimeOf } from "../shared/timing.ts";

/**
 * The share of `patience` between SIGTERM and SIGKILL once a run has reached its time limit. After the whole `patience`
 * the job stops waiting for the run and may begin another, so the command must be dead before that.
 */
const OVERTIME_SHARE = 0.8;

/** The command and its settings. */
export type JobCommandOptions = Pick<Execution, "command" | "environment" | "timing" | "killMode" | "leave" | "tell">;

/**
 * How a run ended. `wasSwept` means that a sender such as systemd has signalled every process of the service, and so
 * the command. `ranLow` means that the lease was not renewed in time.
 */
type Ending = Outcome & { readonly wasSwept?: boolean; readonly ranLow?: boolean };

/**
 * Formats the time at which a run was due, for DEMOCRACY_DUE_AT and the log. It has whole seconds, because some date
 * parsers refuse a fraction.
 */
export function timeOf(at: Date): string {
  return at.toISOString().replace(/\.\d+Z$/u, "Z");
}

/** The runs of a job's command on this member. They never overlap. */
export class JobCommand {
  /** The guard of the current run, if any. */
  guarded: GuardedCommand | undefined;
  /** Whether a run has begun and not ended. */
  isRunning = false;
  /** The signal that has begun to close the member, if any. */
  closedBy: NodeJS.Signals | undefined;
  /** Called with an exit code if this process can start no command any more. It must begin to close the member. */
  onUnable: (code: number) => void = () => {};
  readonly #options: JobCommandOptions;
  readonly #overtime: number;
  #isStopped = false;
  #token: number | undefined;

  /** `patience` is how long the job waits for a run that it has asked to stop, in ms. */
  constructor(options: JobCommandOptions, patience: number) {
    this.#options = options;
    this.#overtime = Math.floor(OVERTIME_SHARE * patience);
  }

  /** Runs the command. Rejects unless it exits with 0 of its own accord. */
  async run(context: JobContext & { readonly at?: Date }): Promise<void> {
    const { command, timing, tell } = this.#options;
    const { token, signal, attempt, at } = context;
    this.isRunning = true;
    try {
      // After an immediate handover, the previous leader may still be killing its command.
      if (token !== this.#token) await sleep(timing.margin, signal);
      this.#token = token;
      const run = `attempt ${attempt}${at === undefined ? "" : ` for ${timeOf(at)}`}`;
      const isAborted = signal.aborted || this.#isStopped;
      if (!isAborted) tell(`Running ${run} with token ${token}: ${commandLineOf(command)}`);
      const outcome: Ending = isAborted ? { kind: "lost" } : await this.#guard(context);
      if (outcome.kind === "failed") {
        const why = whyUnstarted(command, outcome);
        if (!outcome.needsRestart) throw new Error(why);
        tell(why);
        // A run that is lost while its member closes uses up no attempt.
        this.onUnable(outcome.exitCode);
        throw new StoppedRun(why);
      }
      if (isCutShort(signal)) throw signal.reason;
      if (outcome.kind === "lost") throw new StoppedRun(await this.#tellOfStop(context, outcome));
      if (this.closedBy !== undefined && isCutOff(outcome, this.closedBy)) {
        const why = `The command was cut off, because it got ${this.closedBy} too`;
        tell(`${why}. To let a run finish, signal only exec, as systemd does with KillMode=mixed`);
        throw new StoppedRun(why);
      }
      if (outcome.code === null) throw new Error(`The command was ended by ${outcome.signal}`);
      if (outcome.code !== 0) throw new Error(`The command exited with ${outcome.code}`);
    } finally {
      this.isRunning = false;
    }
  }

  /** Stops the current run, and lets no later one start the command. */
  stop(): void {
    this.#isStopped = true;
    void this.guarded?.terminate();
  }

  async #guard({ token, signal, attempt, at, remaining }: JobContext & { readonly at?: Date }): Promise<Ending> {
    const { command, environment, timing, killMode, leave, tell } = this.#options;
    const variables = { ...environment, DEMOCRACY_ATTEMPT: String(attempt), DEMOCRACY_DUE_AT: at && timeOf(at) };
    if (at === undefined) delete variables.DEMOCRACY_DUE_AT;
    const renewals = renewalsOf({ token, signal, remaining }, leave);
    const assignment = { member: process.pid, command, timing, killMode, linger: sweepTimeOf(timing) };
    const guarded = this.guarded = new GuardedCommand(assignment, variables, renewals);
    const outcome = await supervise(guarded, { signal, renewals, overtime: this.#overtime }, timing, tell);
    this.guarded = undefined;
    // A `remaining()` of 0 loses the run, so it is not read after a command that has exited in time.
    const ranLow = outcome.kind === "lost" && hasLeaseRunLow(guarded, signal, remaining(), timing);
    return { ...outcome, wasSwept: guarded.wasSwept, ranLow };
  }

  /**
   * Prints and returns why the command was stopped. If the lease is nearly over, this first waits until it has ended or
   * been renewed. Otherwise the next attempt would begin with too little lease, and its guard would stop it at once
   * too.
   */
  async #tellOfStop({ signal, remaining }: JobContext, { ranLow }: Ending): Promise<string> {
    const { timing: { grace, margin, period }, tell } = this.#options;
    const isShort = (): boolean => !signal.aborted && remaining() > 0 && remaining() <= grace + margin;
    while (!this.#isStopped && isShort()) await sleep(period, signal);
    const why = this.#isStopped
      ? "Stopped the command at a second signal"
      : ranLow
      ? `Stopped the command, because ${LEASE_RAN_LOW}`
      : signal.aborted || remaining() <= 0
      ? "Stopped the command, because its lease or --patience has run out"
      : "Stopped the command, because its lease nearly ran out or its guard died";
    tell(why);
    return why;
  }
}

/** Whether the signal that stops `exec` has also ended the command. An exit with 0 says that the work is done. */
function isCutOff({ code, signal, wasSwept }: Extract<Ending, { kind: "exited" }>, name: NodeJS.Signals): boolean {
  return code !== 0 && (wasSwept === true || signal === name || code === exitCodeOf(name));
}
