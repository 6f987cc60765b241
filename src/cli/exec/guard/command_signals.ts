/**
 * Decides which of a command's processes get a signal other than SIGKILL. This code runs in the guard (guard.ts).
 *
 * A signal goes to the guard's process group and to the command. Any other process gets only a request to stop, and
 * only once its parent has died. So a master such as Postgres stops its children in its own way.
 *
 * Wrappers such as `timeout` and `tini -g` pass the request on to their whole group, and a second one could cut a
 * clean-up short. So an orphan that does not lead its group first gets half of its time to end.
 *
 * @module
 */

import type { ChildProcess } from "node:child_process";
import process from "node:process";
import { setTimeout } from "node:timers";
import type { ProcessTree } from "../shared/process_tree.ts";
import type { KillMode } from "../shared/protocol.ts";
import { SignalSender } from "./signal_sender.ts";
import { trySignal } from "../shared/signals.ts";

/** Sends signals to one command that has been started. */
export class CommandSignals {
  /** Whether a request to stop has gone to processes that had outlived the command. */
  hasStoppedLeftovers = false;
  readonly #command: ChildProcess;
  readonly #tree: ProcessTree;
  readonly #mode: KillMode;
  readonly #sender = new SignalSender();
  /** The latest request to stop, and the pids of the orphans that have got it. */
  #request: { readonly name: NodeJS.Signals; readonly asked: Set<number> } | undefined;
  /** Whether half of the time for that request has passed. */
  #isHalfway = false;

  constructor(command: ChildProcess, tree: ProcessTree, mode: KillMode = "group") {
    this.#command = command;
    this.#tree = tree;
    this.#mode = mode;
  }

  /** See {@linkcode SignalSender.sent}. */
  get sent(): Promise<void> {
    return this.#sender.sent;
  }

  get #isRunning(): boolean {
    return this.#command.exitCode === null && this.#command.signalCode === null;
  }

  /** Sends a signal, such as one for a reload. It may end a wrapper, so the descendants are noted first. */
  send(name: NodeJS.Signals): void {
    const pid = this.#command.pid!;
    const hasLeftGroup = this.#tree.walk().some((each) => each.pid === pid && each.group !== process.pid);
    if (this.#isRunning && hasLeftGroup) trySignal(pid, name);
    if (this.#mode === "group") this.#sender.send(-process.pid, name);
    else if (this.#isRunning && !hasLeftGroup) this.#sender.send(pid, name);
  }

  /** Sends a request to stop, for which the processes have `ms`. A running command gets it at once. */
  async askToStop(name: NodeJS.Signals, ms: number): Promise<void> {
    const wasRunning = this.#isRunning;
    const searched = this.#tree.search();
    if (wasRunning) this.send(name);
    if (this.#mode === "mixed") return;
    this.#isHalfway = false;
    this.expectKill(ms);
    if (!wasRunning) {
      this.hasStoppedLeftovers ||= await this.#tree.isBusy();
      this.send(name);
    }
    this.#request = { name, asked: new Set() };
    await searched;
    await this.sent;
    this.askOrphans();
  }

  /** Notes that SIGKILL may come after `ms`. Of several such deadlines, the earliest counts. */
  expectKill(ms: number): void {
    setTimeout(() => {
      this.#isHalfway = true;
      this.askOrphans();
    }, ms / 2);
  }

  /** Gives the request to stop, if there is one, to the processes that have lost their parent since. */
  askOrphans(): void {
    if (this.#request === undefined) return;
    const { name, asked } = this.#request;
    for (const each of this.#tree.walk()) {
      if (each.group === process.pid || asked.has(each.pid) || !this.#tree.isOrphan(each)) continue;
      if (each.group !== each.pid && !this.#isHalfway) continue;
      asked.add(each.pid);
      trySignal(each.pid, name);
    }
  }
}
