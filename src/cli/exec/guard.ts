/**
 * Entry point of the guard, a small process between the member and the command. It stops the command in time even if
 * the member is killed or stopped.
 *
 * The guard leads the process group of the command and its children, so either the guard or the member can kill them
 * all with one signal. Its first argument is the {@linkcode Assignment}.
 *
 * @module
 */

import { type ChildProcess, spawn } from "node:child_process";
import process from "node:process";
import { clearTimeout, setInterval, setTimeout } from "node:timers";
import { setTimeout as sleep } from "node:timers/promises";
import { codeOf } from "../../base/error_code.ts";
import type { PreparedLeave } from "../../ipc/prepared_leave.ts";
import { COURIER, COURIER_VARIABLE, runCourier, startCourier } from "./courier.ts";
import { Group } from "./group.ts";
import { OutsideSignals } from "./outside_signals.ts";
import type { Assignment, GuardCommand, GuardReport } from "./protocol.ts";
import { GUARDED_SIGNALS } from "./signals.ts";
import { type Lease, leftOf } from "./timing.ts";

/** The polling interval for the command's children, in ms. */
const DRAIN_PERIOD = 10;

class Guard {
  readonly #assignment: Assignment;
  #child: ChildProcess | undefined;
  #outside: OutsideSignals | undefined;
  #lease: Lease = { until: -Infinity, wallUntil: -Infinity };
  #token = 0;
  #leave: PreparedLeave = [];
  #armed = false;
  #orphaned = false;
  #drained = false;
  /** When the group last got SIGTERM, from any sender. */
  #terminatedAt = -Infinity;
  /** The SIGKILL deadline once SIGTERM has been sent. The lease may force an earlier kill. */
  #killAt = Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(assignment: Assignment) {
    this.#assignment = assignment;
  }

  serve(): void {
    // Signals to the group are meant for the command.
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
        if (this.#child !== undefined) process.kill(-process.pid, command.name);
        return;
      case "cancel":
        if (this.#child === undefined) this.#kill();
        return;
      case "inquire":
        return void this.#answer(command.name);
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

  async #answer(name: NodeJS.Signals): Promise<void> {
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
    const { command, timing } = this.#assignment;
    if (this.#orphaned || token === 0 || this.#left() < timing.margin + timing.grace) return;
    const [program = "", ...args] = command;
    this.#token = token;
    const failed = (error: unknown): void => {
      const message = error instanceof Error ? error.message : String(error);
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
    // A sentinel that was older than the command could get a signal that the command has missed.
    if (child.pid !== undefined) this.#outside = new OutsideSignals();
    child.on("spawn", () => this.#say({ type: "started" }));
    child.on("error", failed);
    child.on("exit", (code, signal) => {
      this.#outside?.noteExit();
      this.#say({ type: "exited", code, signal });
      void this.#drain(code === 0 ? 0 : this.#assignment.linger);
    });
    this.#watch();
  }

  /** Gives the command's children time to end. The real program is one of them if the command is a wrapper. */
  async #drain(linger = 0): Promise<void> {
    const group = new Group(process.pid);
    const { grace, patience = grace } = this.#assignment.timing;
    const began = performance.now();
    let isBusy: boolean;
    while ((isBusy = await group.isBusy()) && performance.now() < began + patience) {
      // A shell's background jobs ignore SIGINT and SIGQUIT.
      if (this.#terminatedAt === -Infinity && performance.now() >= began + patience / 2) {
        this.#terminatedAt = performance.now();
        process.kill(-process.pid, "SIGTERM");
      }
      await sleep(DRAIN_PERIOD);
    }
    this.#drained = true;
    const rest = began + linger - performance.now();
    if (rest > 0 && !this.#orphaned) await sleep(rest);
    const wasSwept = await this.#outside?.end() ?? false;
    // A living member does the killing, so that it cannot see the guard's end before the command's exit code.
    if (this.#orphaned) this.#kill();
    else this.#say({ type: "drained", isBusy, wasSwept });
  }

  /** Stops the command when the lease has just enough time left for that. */
  #watch(): void {
    const { margin, grace } = this.#assignment.timing;
    const left = this.#left() - margin;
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
    if (!this.#orphaned) this.#say({ type: "ending" });
    // Many programs take a second signal as the order to skip their clean-up.
    if (performance.now() - this.#terminatedAt >= grace) process.kill(-process.pid, "SIGTERM");
  }

  /** Handles the death of the member's process, which ends lease renewals. */
  #abandon(): void {
    if (this.#orphaned) return;
    this.#orphaned = true;
    const patience = this.#left();
    // Starting a process takes time, which must not delay the kill.
    if (this.#leave.length > 0 && patience > 2 * this.#assignment.timing.margin) {
      startCourier(import.meta.url, { group: process.pid, patience, leave: this.#leave });
    }
    if (this.#child?.pid === undefined || this.#drained) this.#kill();
    this.#terminate();
    this.#watch();
  }

  /** Kills the whole group, including this process. */
  #kill(): void {
    process.kill(-process.pid, "SIGKILL");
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
