/**
 * What the guard knows of the requests to stop that the command gets from others than `exec`.
 *
 * @module
 */

import process from "node:process";
import { Group } from "./group.ts";
import { Sentinel } from "./sentinel.ts";
import { ENDING_SIGNALS, type EndingSignal } from "./signals.ts";

/** Two processes' signals that are this many ms apart are taken to have nothing to do with each other. */
const SWEEP_LIFE = 2000;

/** Follows the signals around one command, from its start. A signal was a sweep if the guard and a sentinel both got it. */
export class OutsideSignals {
  /** When the guard last got each signal, and when a sentinel did. */
  readonly #atGuard = new Map<NodeJS.Signals, number>();
  readonly #atSentinel = new Map<NodeJS.Signals, number>();
  /** When each signal was last sent to all, unless `exec` has been told of that. */
  readonly #sweeps = new Map<NodeJS.Signals, number>();
  #wasSwept = false;
  #commandState: "running" | "exited" = "running";
  #sentinel: Sentinel;
  /** Resolves once all sentinels so far are gone, and all signals so far are noted. */
  #noted: Promise<unknown> = Promise.resolve();

  constructor() {
    for (const name of ENDING_SIGNALS) {
      process.on(name, () => this.#noted = Promise.all([this.#noted, this.#note(this.#atGuard, name)]));
    }
    this.#sentinel = this.#post();
  }

  /** Notes the command's exit, after which no sentinel is replaced. */
  noteExit(): void {
    this.#commandState = "exited";
  }

  /** Whether a recent sweep has given this signal to the whole group. Each sweep answers one such question. */
  async takeSweep(name: NodeJS.Signals): Promise<boolean> {
    const since = performance.now() - SWEEP_LIFE;
    const noted = this.#noted;
    this.#replace();
    await noted;
    // Next, `exec` signals what the command has left behind, and the guard with it. That must not complete a sweep.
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
    const sentinel = new Sentinel();
    const noted = sentinel.ended.then((name) => {
      if (name === undefined) return;
      // The command may outlive the signal, and must still be killed if the guard dies.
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
    // systemd misses a process that has left the unit, as with `runuser -l` or `systemd-run --scope`.
    if (await new Group(process.pid).isInOneCgroup()) this.#sweeps.set(name, now);
  }
}
