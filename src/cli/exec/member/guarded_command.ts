/**
 * The member's side of one run of a command under one fencing token. The member starts a guard (guard.ts), a process
 * that starts the command and kills it before the lease ends. The guard and the command's processes are called "the
 * group" here.
 *
 * @module
 */

import { type ChildProcess, spawn } from "node:child_process";
import process from "node:process";
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from "node:timers";
import type { Environment } from "../../settings/settings.ts";
import { guardEntry } from "./guard_entry.ts";
import { ProcessTree } from "../shared/process_tree.ts";
import type { Assignment, GuardCommand, GuardReport } from "../shared/protocol.ts";
import { scriptArguments } from "../shared/script_arguments.ts";
import { trySignal } from "../shared/signals.ts";
import { commandFailure, guardExit, guardFailure, type StartFailure } from "./start_failure.ts";
import { StopRequests } from "./stop_requests.ts";
import { sweepTimeOf } from "../shared/timing.ts";

/** The member's reply to the guard's lease query. */
export type Renewal = Omit<Extract<GuardCommand, { type: "lease" }>, "type" | "at" | "wall">;

/** How a run ended. */
export type Outcome =
  /** The command exited on its own. */
  | { readonly kind: "exited"; readonly code: number | null; readonly signal: string | null }
  /** The command could not be started. */
  | StartFailure
  /**
   * The command was stopped because leadership was lost or about to be. Includes the exit status if it exited on
   * request.
   */
  | { readonly kind: "lost"; readonly code?: number | null; readonly signal?: string | null };

/** Maximum wait for a killed group to disappear, in ms. Only a hung system takes longer. */
const MAX_EXIT_WAIT = 1000;
/** How long a guard has to cancel the start of its command before it counts as hung and is killed, in ms. */
const CANCEL_TIME = 5000;

/** A guard and, once armed, its command. */
export class GuardedCommand {
  /** Resolves when the command and all its processes have exited. */
  readonly outcome: Promise<Outcome>;
  /** Whether children of the command were still running when their time was up. */
  hasKilledChildren = false;
  /** Whether the command has exited unasked, and left processes that had to be stopped. */
  hasStoppedLeftovers = false;
  /** Whether the guard began to stop the command before the member did, because the lease was about to end. */
  isStoppedByGuard = false;
  /**
   * Whether a sender such as systemd has sent SIGINT, SIGTERM or SIGQUIT to every process of the service, and so to the
   * command. It is set before `outcome` resolves.
   */
  wasSwept = false;
  readonly #child: ChildProcess;
  /** Undefined unless the guard was started, and again once the group is gone, because its id may then be reused. */
  #tree: ProcessTree | undefined;
  /** Returns this run's token and the remaining lease time under it, in ms. */
  readonly #lease: () => Renewal;
  readonly #grace: number;
  readonly #stops: StopRequests;
  /** How the run has ended or is ending, as far as is known. Once this is set, the group has been asked to stop. */
  #result: Outcome | undefined;
  /** Whether the guard has reported the command's start. The command may run before the report arrives. */
  #started = false;
  /** Whether the guard has seen all of the command's processes end, which spares a second search. */
  #isDrained = false;
  /** Whether `terminate` has been called. */
  #isTerminating = false;
  /** The latest signal that has asked `exec` to stop, and when it came, by `performance.now()`. */
  #request: { readonly name: NodeJS.Signals; readonly at: number } | undefined;
  /** When the member first killed the group, by `Date.now()`, which the guard shares. */
  #killedAt: number | undefined;
  #answering: ReturnType<typeof setImmediate> | undefined;

  /** Starts the guard; the command waits for {@linkcode GuardedCommand.arm}. */
  constructor(assignment: Assignment, environment: Environment, lease: () => Renewal) {
    this.#lease = lease;
    this.#grace = assignment.timing.grace;
    this.#stops = new StopRequests(sweepTimeOf(assignment.timing), {
      inquire: (name) => this.#tell({ type: "inquire", name }),
      forward: (name) => this.#forward(name, true),
    });
    this.#child = startGuard(assignment, environment);
    const { pid } = this.#child;
    if (pid !== undefined) (this.#tree = new ProcessTree(pid)).noteChild(pid);
    this.#child.on("message", (report: GuardReport) => this.#hear(report));
    const gone = new Promise<void>((resolve) => {
      this.#child.once("exit", (code) => {
        // A guard that has loaded ends only by SIGKILL.
        if (code !== null && !this.#started) this.#result ??= guardExit(code);
        resolve();
      });
      this.#child.on("error", (error) => {
        // Only spawn failures matter here. A guard that did start emits `exit`.
        if (this.#child.pid !== undefined) return;
        this.#result ??= guardFailure(error);
        resolve();
      });
    });
    this.outcome = gone.then(async () => {
      // The command must never outlive its guard.
      this.kill();
      if (!this.#isDrained) await this.#tree?.killRest(MAX_EXIT_WAIT);
      this.#tree = undefined;
      // The group is gone, so no held signal can be delivered. The flush only clears the timers of those signals.
      this.#stops.flush();
      return this.#result ?? { kind: "lost" };
    });
  }

  /** The signal that kept the command from starting, if any. */
  get cancelledBy(): NodeJS.Signals | undefined {
    return this.#started ? undefined : this.#request?.name;
  }

  /** Allows the command to start. Called once this member leads. */
  arm(): void {
    this.#tell({ type: "arm" });
  }

  /**
   * Forwards a signal to the command and its children. `ends` marks a request to stop. Such a signal is not forwarded
   * if its sender has signalled the command too, and it prevents the start of a command that has not started yet.
   */
  signal(name: NodeJS.Signals, { ends }: { readonly ends: boolean }): void {
    if (!ends) return this.#forward(name, false);
    // The command may be cleaning up after a failed check, and many programs give that up at a second signal.
    const isUnderWay = name === "SIGTERM" && this.#request === undefined && this.#isTerminating;
    this.#request = { name, at: performance.now() };
    this.#cancelStart();
    if (this.#tree !== undefined && !isUnderWay) this.#stops.add(name);
  }

  /** The guard sends every signal but SIGKILL, because it must know which processes have been asked to stop. */
  #forward(name: NodeJS.Signals, ends: boolean): void {
    this.#tell({ type: "signal", name, ends });
    // Somebody may have stopped the guard.
    if (this.#child.connected && this.#tree !== undefined) trySignal(this.#child.pid!, "SIGCONT");
  }

  #cancelStart(): void {
    if (this.#started) return;
    this.#tell({ type: "cancel" });
    setTimeout(() => this.#started || this.kill(), CANCEL_TIME).unref();
  }

  /** Stops the command as if leadership were lost: SIGTERM, then SIGKILL after `grace` ms. */
  terminate(grace: number = this.#grace): Promise<Outcome> {
    this.#isTerminating = true;
    this.#cancelStart();
    if (this.#result === undefined && !this.#justGot("SIGTERM")) this.#stops.add("SIGTERM");
    // A request to stop is normally held back until it is known whether the command already has it. The grace period
    // begins now, so forward all held signals at once.
    this.#stops.flush();
    this.#tell({ type: "deadline", ms: grace });
    this.#result ??= { kind: "lost" };
    const limit = setTimeout(() => this.kill(), grace);
    return this.outcome.finally(() => clearTimeout(limit));
  }

  /** Kills the command, its children and its guard immediately. */
  kill(): void {
    this.#killedAt ??= Date.now();
    this.#tree?.kill();
  }

  #hear(report: GuardReport): void {
    switch (report.type) {
      case "ask":
        return this.#answer(report);
      case "ending":
        if (this.#result === undefined) this.isStoppedByGuard = true;
        this.#result ??= { kind: "lost" };
        return;
      case "started":
        this.#started = true;
        return;
      case "noted":
        return this.#tree?.adopt(report.processes);
      case "exited":
        // The guard is killed last, so it may still report an exit that the kill has caused. The run is then lost.
        if (this.#killedAt !== undefined && report.wall >= this.#killedAt) return;
        // Ask the children that the command has left behind to stop, unless the group has been asked already. A second
        // signal could cut their clean-up short.
        if (this.#result === undefined && this.#request === undefined) this.#stops.add("SIGTERM");
        this.#result = {
          kind: this.#result?.kind === "lost" ? "lost" : "exited",
          code: report.code,
          signal: report.signal,
        };
        return;
      case "answer":
        return this.#stops.answer(report.name, report);
      case "drained":
        this.wasSwept = report.wasSwept;
        this.hasKilledChildren = report.isBusy;
        this.#isDrained = !report.isBusy;
        this.hasStoppedLeftovers = report.hasStoppedLeftovers && this.#result?.kind === "exited" && !this.#request;
        return this.kill();
      case "failed":
        this.#result ??= commandFailure(report);
        return this.kill();
    }
  }

  /**
   * Answers only the latest of the questions that arrive together, as after a pause of this process. The guard counts
   * the remaining time from its question, so an answer to an old one would subtract the pause a second time.
   */
  #answer({ at, wall }: Extract<GuardReport, { type: "ask" }>): void {
    clearImmediate(this.#answering);
    this.#answering = setImmediate(() => this.#tell({ type: "lease", at, wall, ...this.#lease() }));
  }

  /**
   * Whether `exec` got this signal as a request to stop less than one grace period ago. The command is then still
   * cleaning up, and a second signal could cut that short.
   */
  #justGot(name: NodeJS.Signals): boolean {
    const request = this.#request;
    return request !== undefined && request.name === name && performance.now() - request.at < this.#grace;
  }

  #tell(command: GuardCommand): void {
    if (this.#child.connected) this.#child.send(command, () => {});
  }
}

function startGuard(assignment: Assignment, environment: Environment): ChildProcess {
  return spawn(process.execPath, [...scriptArguments(guardEntry()), JSON.stringify(assignment)], {
    detached: true,
    stdio: ["inherit", "inherit", "inherit", "ipc"],
    // The command inherits the guard's environment, and may read it.
    env: environment,
  });
}
