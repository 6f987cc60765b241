/**
 * The member's side of one guarded run of a command under one token.
 *
 * @module
 */

import { type ChildProcess, spawn } from "node:child_process";
import process from "node:process";
import { clearTimeout, setTimeout } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import type { Environment } from "../settings/settings.ts";
import { Group } from "./group.ts";
import { guardEntry } from "./guard_entry.ts";
import type { Assignment, GuardCommand, GuardReport } from "./protocol.ts";
import { scriptArguments } from "./script_arguments.ts";
import { StopRequests } from "./stop_requests.ts";
import { spreadOf } from "./timing.ts";

/** The member's reply to the guard's lease query. */
export type Renewal = Omit<Extract<GuardCommand, { type: "lease" }>, "type" | "at" | "wall">;

/** How a run ended. */
export type Outcome =
  /** The command exited on its own. */
  | { readonly kind: "exited"; readonly code: number | null; readonly signal: string | null }
  /** The command could not be started. */
  | { readonly kind: "failed"; readonly code: string | undefined; readonly message: string }
  /**
   * The command was stopped because leadership was lost or about to be. Includes the exit status if it exited on
   * request.
   */
  | { readonly kind: "lost"; readonly code?: number | null; readonly signal?: string | null };

/** Maximum wait for a killed group to disappear, in ms. Only a hung system takes longer. */
const BURIAL = 1000;
/** Time that a guard has to act on a signal before it is considered hung, in ms. */
const OBEDIENCE_TIME = 5000;

/** A guard and, once armed, its command. */
export class GuardedCommand {
  /** Resolves when the command and its whole process group have exited. */
  readonly outcome: Promise<Outcome>;
  /** Whether children of the command were still running when their time was up. */
  hasKilledChildren = false;
  /** Whether someone has sent a request to stop to every process, and so to the command. It is known with the outcome. */
  wasSwept = false;
  readonly #child: ChildProcess;
  /** Returns this run's token and the remaining lease time under it, in ms. */
  readonly #lease: () => Renewal;
  readonly #grace: number;
  readonly #stops: StopRequests;
  /** Once this is set, the group has been asked to stop. */
  #said: Outcome | undefined;
  /** Whether the guard has reported the command's start. The command may run before the report arrives. */
  #started = false;
  /** The latest request to stop. */
  #request: { readonly name: NodeJS.Signals; readonly at: number } | undefined;
  #buried = false;

  /** Starts the guard; the command waits for {@linkcode GuardedCommand.arm}. */
  constructor(assignment: Assignment, environment: Environment, lease: () => Renewal) {
    this.#lease = lease;
    this.#grace = assignment.timing.grace;
    this.#stops = new StopRequests(spreadOf(assignment.timing), {
      inquire: (name) => this.#tell({ type: "inquire", name }),
      forward: (name) => this.#forward(name),
    });
    this.#child = startGuard(assignment, environment);
    this.#child.on("message", (report: GuardReport) => this.#hear(report));
    const gone = new Promise<void>((resolve) => {
      this.#child.once("exit", () => resolve());
      this.#child.on("error", (error) => {
        // Only spawn failures matter here. A guard that did start emits `exit`.
        if (this.#child.pid !== undefined) return;
        this.#said ??= {
          kind: "failed",
          code: undefined,
          message: `Its guard process failed to start: ${error.message}`,
        };
        resolve();
      });
    });
    this.outcome = gone.then(async () => {
      // The command must never outlive its guard.
      this.kill();
      await this.#bury();
      // The group is gone, so this only ends their timers.
      this.#stops.flush();
      return this.#said ?? { kind: "lost" };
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
   * Forwards a signal to the command and its children. With `ends`, that is left out if they have it from its sender,
   * and a command that has not started never does.
   */
  signal(name: NodeJS.Signals, { ends }: { readonly ends: boolean }): void {
    if (!ends) return this.#forward(name);
    this.#request = { name, at: performance.now() };
    this.#cancelStart();
    if (!this.#buried) this.#stops.add(name);
  }

  #forward(name: NodeJS.Signals): void {
    if (this.#started) return void this.#signal(name);
    // A starting guard has no signal handlers yet, and only the guard knows whether the command has started.
    this.#tell({ type: "signal", name });
  }

  #cancelStart(): void {
    if (this.#started) return;
    this.#tell({ type: "cancel" });
    setTimeout(() => this.#started || this.kill(), OBEDIENCE_TIME).unref();
  }

  /** Stops the command as if leadership were lost: SIGTERM, then SIGKILL after `grace` ms. */
  terminate(grace: number = this.#grace): Promise<Outcome> {
    this.#cancelStart();
    if (this.#said === undefined && !this.#justGot("SIGTERM")) this.#stops.add("SIGTERM");
    // The grace period begins now, so no signal can wait.
    this.#stops.flush();
    this.#said ??= { kind: "lost" };
    const limit = setTimeout(() => this.kill(), grace);
    return this.outcome.finally(() => clearTimeout(limit));
  }

  /** Kills the command, its children and its guard immediately. */
  kill(): void {
    this.#signal("SIGKILL");
  }

  #hear(report: GuardReport): void {
    switch (report.type) {
      case "ask":
        return this.#tell({ type: "lease", at: report.at, wall: report.wall, ...this.#lease() });
      case "ending":
        this.#said ??= { kind: "lost" };
        return;
      case "started":
        this.#started = true;
        return;
      case "exited":
        // A second signal could cut their clean-up.
        if (this.#said === undefined && this.#request === undefined) this.#stops.add("SIGTERM");
        this.#said = {
          kind: this.#said?.kind === "lost" ? "lost" : "exited",
          code: report.code,
          signal: report.signal,
        };
        return;
      case "answer":
        return this.#stops.answer(report.name, report);
      case "drained":
        this.wasSwept = report.wasSwept;
        this.hasKilledChildren = report.isBusy;
        return this.kill();
      case "failed":
        this.#said ??= { kind: "failed", code: report.code, message: report.message };
        return this.kill();
    }
  }

  /** Whether the group is within the grace period of this request to stop. A second signal could cut its clean-up. */
  #justGot(name: NodeJS.Signals): boolean {
    const request = this.#request;
    return request !== undefined && request.name === name && performance.now() - request.at < this.#grace;
  }

  #tell(command: GuardCommand): void {
    if (this.#child.connected) this.#child.send(command, () => {});
  }

  /** Signals the group and returns whether that succeeded. Signal 0 only checks that the group exists. */
  #signal(name: NodeJS.Signals | 0): boolean {
    const { pid } = this.#child;
    // Once the group is gone, its id may be reused.
    if (pid === undefined || this.#buried) return false;
    try {
      return process.kill(-pid, name);
    } catch {
      return false;
    }
  }

  async #bury(): Promise<void> {
    const limit = performance.now() + BURIAL;
    const group = new Group(this.#child.pid ?? 0);
    while (this.#signal(0) && performance.now() < limit && await group.isBusy()) await sleep(5);
    this.#buried = true;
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
