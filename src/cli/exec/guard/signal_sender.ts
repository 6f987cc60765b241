/**
 * Sends the signals of the guard (guard.ts) from outside the process group that it shares with the command.
 *
 * sudo before 1.9.13 drops a signal from its own group, and only sudo may signal the program that it runs as another
 * user. So a short-lived shell in a session of its own sends each signal. The member is outside the group too, but it
 * may be dead or stopped, and the guard could not tell whether it has sent the signal or still will.
 *
 * @module
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { clearInterval, setInterval } from "node:timers";
import { trySignal } from "../shared/signals.ts";

/** How often a shell that has not exited gets SIGCONT, in ms. */
const WAKE_PERIOD = 50;

/** Sends signals in order. This process sends those that a shell cannot, as on a system without one. */
export class SignalSender {
  readonly #shell: string;
  /** The signals that wait for their turn, in order, by the script that sends each. */
  readonly #waiting = new Map<string, { readonly pid: number; readonly name: NodeJS.Signals }>();
  #sent: Promise<void> = Promise.resolve();

  constructor(shell: string = "/bin/sh") {
    this.#shell = shell;
  }

  /** Resolves once all signals so far are sent, and their shells are gone. */
  get sent(): Promise<void> {
    return this.#sent;
  }

  /** Signals a process, or with a negative `pid` a group. */
  send(pid: number, name: NodeJS.Signals): void {
    const script = `kill -${name.slice("SIG".length)} ${pid}`;
    // Copies of a waiting signal are merged, as in the kernel, so that a flood of them cannot delay a request to stop.
    // The latest copy sets the place, because of two opposite signals, such as pause and resume, the last must win.
    const wasWaiting = this.#waiting.delete(script);
    this.#waiting.set(script, { pid, name });
    if (!wasWaiting) this.#sent = this.#sent.then(() => this.#sendFirst());
  }

  async #sendFirst(): Promise<void> {
    const [script, { pid, name }] = [...this.#waiting][0]!;
    this.#waiting.delete(script);
    if (!await this.#succeeds(script)) trySignal(pid, name);
  }

  async #succeeds(script: string): Promise<boolean> {
    try {
      const shell = spawn(this.#shell, ["-c", script], { detached: true, stdio: "ignore", cwd: "/", env: {} });
      // Somebody may have stopped the shell. Killing it would leave unknown whether it has sent the signal.
      const waking = setInterval(() => trySignal(shell.pid!, "SIGCONT"), WAKE_PERIOD);
      const [code] = await once(shell, "exit").finally(() => clearInterval(waking));
      return code === 0;
    } catch {
      return false;
    }
  }
}
