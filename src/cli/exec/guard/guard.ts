/**
 * Entry point of the guard, a small process between the member and the command. It stops the command in time even if
 * the member is killed or stopped.
 *
 * The guard leads the command's process group and POSIX session, by which either the guard or the member can find and
 * kill its processes (process_tree.ts). Its first argument is the {@linkcode Assignment}. It goes through these states:
 *
 * - Idle, until the member sends `arm`. From then on the guard keeps asking the member how much of the lease is left.
 * - Running: an answer has left enough time to stop the command again, so the guard has started it.
 * - Terminating: the lease is about to run out, or the member has died. The group has got SIGTERM, and SIGKILL follows.
 * - Draining: the command has exited, and the guard waits for the processes that the command has left behind.
 *
 * @module
 */

import { type ChildProcess, spawn } from "node:child_process";
import process from "node:process";
import { clearTimeout, setInterval, setTimeout } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import { codeOf, messageOf } from "../../../base/error_code.ts";
import type { PreparedLeave } from "../../../ipc/prepared_leave.ts";
import { CommandSignals } from "./command_signals.ts";
import { COURIER, COURIER_VARIABLE, runCourier, startCourier } from "./courier.ts";
import { OutsideSignals } from "./outside_signals.ts";
import { ProcessTree } from "../shared/process_tree.ts";
import type { Assignment, GuardCommand, GuardReport } from "../shared/protocol.ts";
import { GUARDED_SIGNALS } from "../shared/signals.ts";
import { type Lease, leftOf } from "../shared/timing.ts";

/** The polling interval for the command's children, in ms. */
const DRAIN_PERIOD = 10;

class Guard {
  readonly #assignment: Assignment;
  readonly #tree: ProcessTree = new ProcessTree(
    process.pid,
    () => this.#say({ type: "noted", processes: this.#tree.noted }),
  );
  #child: ChildProcess | undefined;
  #signals: CommandSignals | undefined;
  #outside: OutsideSignals | undefined;
  #lease: Lease = { until: -Infinity, wallUntil: -Infinity };
  /** The fencing token with which the command was started, or 0. A lease under another token kills the command. */
  #token = 0;
  /** The newest datagrams that announce the member's departure to its peers, in case the member dies. */
  #leave: PreparedLeave = [];
  #armed = false;
  /** Whether the member's process has died. */
  #orphaned = false;
  /** Whether the command has exited, and the wait for its children is over. */
  #drained = false;
  /** When the group last got SIGTERM, from any sender, by `performance.now()`. */
  #terminatedAt = -Infinity;
  /**
   * When SIGKILL is due, by `performance.now()`. Infinity until the guard begins to stop the command. The lease may
   * force an earlier kill.
   */
  #killAt = Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(assignment: Assignment) {
    this.#assignment = assignment;
  }

  get #patience(): number {
    const { grace, patience = grace } = this.#assignment.timing;
    return patience;
  }

  serve(): void {
    // Signals to the process group are meant for the command, so the guard must survive them.
    for (const signal of GUARDED_SIGNALS) process.on(signal, () => {});
    process.on("SIGTERM", () => this.#terminatedAt = performance.now());
    process.on("message", (command: GuardCommand) => this.#obey(command));
    process.on("disconnect", () => this.#abandon());
    // Never leave the command unguarded, even if the guard crashes.
    process.on("exit", () => this.#kill());
    setInterval(() => this.#beat(), this.#assignment.timing.period);
  }

  #obey(command: GuardCommand): void {
    switch (command.type) {
      case "arm":
        this.#armed = true;
        return this.#beat();
      case "signal":
        if (this.#drained) return;
        return command.ends ? this.#askToStop(command.name, this.#patience) : this.#signals?.send(command.name);
      case "deadline":
        return this.#signals?.expectKill(command.ms);
      case "cancel":
        if (this.#child === undefined) this.#kill();
        return;
      case "inquire":
        void this.#answer(command.name);
        return;
      case "lease":
        return this.#renew(command);
    }
  }

  #renew({ at, wall, remaining, token, leave }: Extract<GuardCommand, { type: "lease" }>): void {
    this.#leave = leave;
    if (this.#child !== undefined && token !== this.#token) return this.#kill();
    this.#lease = { until: at + remaining, wallUntil: wall + remaining };
    if (this.#child === undefined) this.#start(token);
    else this.#watch();
  }

  #askToStop(name: NodeJS.Signals, ms: number): void {
    if (name === "SIGTERM") this.#terminatedAt = performance.now();
    void this.#signals?.askToStop(name, ms);
  }

  async #answer(name: NodeJS.Signals): Promise<void> {
    // `takeSweep` starts a sentinel, which is born in the group and must not catch a signal that is on its way there.
    await this.#signals?.sent;
    this.#say({ type: "answer", name, isSwept: await this.#outside?.takeSweep(name) ?? false });
  }

  #beat(): void {
    // Deno does not always emit "disconnect" when the member is killed.
    if (process.ppid !== this.#assignment.member) this.#abandon();
    if (this.#child !== undefined) this.#watch();
    if (this.#armed && !this.#orphaned) this.#say({ type: "ask", at: performance.now(), wall: Date.now() });
  }

  /** Starts the command if the lease leaves enough time to stop it again. */
  #start(token: number): void {
    const { command, timing, killMode } = this.#assignment;
    if (this.#orphaned || token === 0 || this.#left() < timing.margin + timing.grace) return;
    const [program = "", ...args] = command;
    this.#token = token;
    const failed = (error: unknown): void => {
      const message = messageOf(error);
      this.#say({ type: "failed", code: codeOf(error), message });
    };
    let child: ChildProcess;
    try {
      child = spawn(program, args, {
        stdio: "inherit",
        env: { ...process.env, DEMOCRACY_TOKEN: String(token), NODE_CHANNEL_FD: undefined },
      });
    } catch (error) {
      return failed(error);
    }
    this.#child = child;
    if (child.pid !== undefined) {
      this.#signals = new CommandSignals(child, this.#tree, killMode);
      // Watch for signals from outside only now that the command exists. Otherwise a signal that was sent to all
      // processes just before its start would be taken for one that the command has got.
      this.#outside = new OutsideSignals(this.#tree.noteChild(child.pid));
    }
    child.on("spawn", () => this.#say({ type: "started" }));
    child.on("error", failed);
    child.on("exit", (code, signal) => {
      this.#outside?.noteExit();
      this.#say({ type: "exited", code, signal, wall: Date.now() });
      void this.#drain(code === 0 ? 0 : this.#assignment.linger);
    });
    this.#watch();
  }

  /**
   * Gives the command's children time to end, and then reports to the member. If the command is a wrapper script, the
   * real program is one of these children. The report waits at least `linger` ms, for signals that are still on their
   * way.
   */
  async #drain(linger = 0): Promise<void> {
    const patience = this.#patience;
    const began = performance.now();
    let isBusy: boolean;
    while ((isBusy = await this.#tree.isBusy()) && performance.now() < began + patience) {
      // Send SIGTERM halfway through the wait, if the group has had none. The request to stop may have been SIGINT or
      // SIGQUIT, which a shell's background jobs ignore.
      if (this.#terminatedAt === -Infinity && performance.now() >= began + patience / 2) this.#askToStop("SIGTERM", 0);
      this.#signals?.askOrphans();
      await sleep(DRAIN_PERIOD);
    }
    this.#drained = true;
    const rest = began + linger - performance.now();
    if (rest > 0 && !this.#orphaned) await sleep(rest);
    const wasSwept = await this.#outside?.end() ?? false;
    // A shell that outlived the guard would stay a zombie where nothing reaps orphans.
    await this.#signals?.sent;
    // If the member lives, it kills the group when it gets this report. If the guard did so itself, the member might
    // see the guard's death before the message with the command's exit code.
    if (this.#orphaned) this.#kill();
    else {this.#say({
        type: "drained",
        isBusy,
        wasSwept,
        hasStoppedLeftovers: this.#signals?.hasStoppedLeftovers === true,
      });}
  }

  /** Stops the command when the lease has just enough time left for that. */
  #watch(): void {
    const { margin, grace } = this.#assignment.timing;
    const left = this.#left() - margin;
    if (left <= grace && this.#killAt === Infinity) this.#say({ type: "ending" });
    if (left <= 0 || performance.now() >= this.#killAt) return this.#kill();
    if (left <= grace) this.#terminate();
    const next = this.#killAt === Infinity ? left - grace : Math.min(left, this.#killAt - performance.now());
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#watch(), Math.max(0, next));
  }

  /** Sends SIGTERM. SIGKILL follows even if the lease is renewed. */
  #terminate(): void {
    if (this.#killAt !== Infinity) return;
    const { grace } = this.#assignment.timing;
    this.#killAt = performance.now() + grace;
    // Send no SIGTERM if the group has got one within the grace period. Many programs take a second signal as the order
    // to skip their clean-up.
    if (performance.now() - this.#terminatedAt >= grace) return this.#askToStop("SIGTERM", grace);
    this.#signals?.expectKill(grace);
    void this.#tree.search();
  }

  /** Handles the death of the member's process, which ends lease renewals. */
  #abandon(): void {
    if (this.#orphaned) return;
    this.#orphaned = true;
    const remaining = this.#left();
    // The courier process tells the peers once the command is dead, so that they need not wait for the lease. It is
    // left out if the lease is nearly over, because starting a process takes time and must not delay the kill.
    if (this.#leave.length > 0 && remaining > 2 * this.#assignment.timing.margin) {
      const processes = this.#tree.walk().filter(({ group }) => group !== process.pid);
      startCourier(import.meta.url, { group: process.pid, processes, remaining, leave: this.#leave });
    }
    if (this.#child?.pid === undefined || this.#drained) this.#kill();
    this.#terminate();
    this.#watch();
  }

  /** Kills the command's processes, and this one. */
  #kill(): void {
    this.#tree.kill();
  }

  #left(): number {
    return leftOf(this.#lease, performance.now(), Date.now());
  }

  #say(report: GuardReport): void {
    // The member may exit shortly before this process notices.
    if (process.connected) process.send?.(report, undefined, undefined, () => {});
  }
}

if (process.argv[2] === COURIER) void runCourier(JSON.parse(process.env[COURIER_VARIABLE] ?? ""));
else new Guard(JSON.parse(process.argv[2] ?? "")).serve();
