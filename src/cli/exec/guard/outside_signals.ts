/**
 * Tells whether the command has got a request to stop from another sender than `exec`, so that `exec` does not forward
 * a second copy. This code runs in the guard (guard.ts), the command's parent process.
 *
 * A _sweep_ is a signal that its sender gives to every process of a service, as systemd does. No process can see
 * another's signals, so the guard keeps a _sentinel_ (sentinel.ts): an idle shell beside the command that exits at such
 * a signal. A signal that reaches both the guard and the sentinel counts as a sweep.
 *
 * @module
 */

import process from "node:process";
import { Group } from "../shared/group.ts";
import type { ProcessId } from "../shared/proc.ts";
import { Sentinel } from "./sentinel.ts";
import { ENDING_SIGNALS, type EndingSignal } from "../shared/signals.ts";

/**
 * A signal to the guard and one to the sentinel belong to the same sweep only if they are less than this many ms apart.
 * A sweep is forgotten after the same time.
 */
const SWEEP_LIFE = 2000;

/** Detects the sweeps during one run of the command. Times are from `performance.now()`. */
export class OutsideSignals {
  /** When each signal last reached the guard (`#atGuard`) and a sentinel (`#atSentinel`). */
  readonly #atGuard = new Map<NodeJS.Signals, number>();
  readonly #atSentinel = new Map<NodeJS.Signals, number>();
  /** When each signal last came as a sweep. An entry is removed once `takeSweep` has reported it. */
  readonly #sweeps = new Map<NodeJS.Signals, number>();
  readonly #command: ProcessId | undefined;
  #wasSwept = false;
  #commandState: "running" | "exited" = "running";
  #sentinel: Sentinel;
  /** Resolves once all sentinels so far are gone, and all signals so far are noted. */
  #noted: Promise<unknown> = Promise.resolve();

  constructor(command: ProcessId | undefined) {
    this.#command = command;
    for (const name of ENDING_SIGNALS) {
      process.on(name, () => this.#noted = Promise.all([this.#noted, this.#note(this.#atGuard, name)]));
    }
    this.#sentinel = this.#post();
  }

  /** Notes the command's exit, after which no sentinel is replaced. */
  noteExit(): void {
    this.#commandState = "exited";
  }

  /**
   * Whether a recent sweep has given this signal to the command's whole process group. Each sweep is reported only
   * once. The sentinel is dismissed first, because its exit code is the only way to learn what it has got.
   */
  async takeSweep(name: NodeJS.Signals): Promise<boolean> {
    const since = performance.now() - SWEEP_LIFE;
    const noted = this.#noted;
    this.#replace();
    await noted;
    // After the command's exit, `exec` signals the process group to stop the remaining children, and that reaches the
    // guard too. Forget the sentinel's signal, so that the two are not mistaken for a sweep.
    if (this.#commandState === "exited") this.#atSentinel.delete(name);
    return (this.#sweeps.get(name) ?? -Infinity) > since && this.#sweeps.delete(name);
  }

  /** Ends the watch, and leaves no process behind. Resolves with whether there was a sweep. */
  async end(): Promise<boolean> {
    this.#sentinel.dismiss();
    await this.#noted;
    return this.#wasSwept;
  }

  #replace(): void {
    this.#sentinel.dismiss();
    if (this.#commandState === "running") this.#sentinel = this.#post();
  }

  #post(): Sentinel {
    const sentinel = new Sentinel(this.#command);
    const noted = sentinel.ended.then((name) => {
      if (name === undefined) return;
      // A signal has ended the sentinel, but the command may survive that signal. Start a new sentinel, because it is
      // also what kills the command if the guard dies.
      if (this.#sentinel === sentinel) this.#replace();
      return this.#note(this.#atSentinel, name);
    });
    this.#noted = Promise.all([this.#noted, noted]);
    return sentinel;
  }

  async #note(arrivals: Map<NodeJS.Signals, number>, name: EndingSignal): Promise<void> {
    const now = performance.now();
    arrivals.set(name, now);
    const both = [this.#atGuard, this.#atSentinel];
    if (both.some((each) => now - (each.get(name) ?? -Infinity) >= SWEEP_LIFE)) return;
    for (const each of both) each.delete(name);
    this.#wasSwept = true;
    // systemd does not signal a process that has left the control group of its unit, as with `runuser -l` or
    // `systemd-run --scope`. If there is such a process, the sweep is not recorded, so that `exec` forwards the signal.
    if (await new Group(process.pid).isInOneCgroup()) this.#sweeps.set(name, now);
  }
}
