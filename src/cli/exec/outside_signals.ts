/**
 * What the guard knows of the requests to stop that the command gets from others than `exec`.
 *
 * @module
 */

import process from "node:process";
import { Group } from "./group.ts";
import { Sentinel } from "./sentinel.ts";
import { ENDING_SIGNALS, type EndingSignal } from "./signals.ts";

/** The age in ms from which a sweep is taken to have nothing to do with a signal that `exec` has just got. */
const SWEEP_LIFE = 2000;

/** Follows the signals around one command, from its start. */
export class OutsideSignals {
  /** When each signal was last sent to all, unless `exec` has been told of that. */
  readonly #sweeps = new Map<NodeJS.Signals, number>();
  #isSignalled = false;
  #commandState: "running" | "exited" = "running";
  #sentinel: Sentinel;
  /** Resolves once all sentinels so far are gone, and their ends are noted. */
  #noted: Promise<unknown> = Promise.resolve();

  constructor() {
    for (const name of ENDING_SIGNALS) process.on(name, () => this.#isSignalled ||= this.#commandState === "running");
    this.#sentinel = this.#post();
  }

  /** Notes the command's exit. A later signal to the guard may be the one that `exec` sends to leftover children. */
  noteExit(): void {
    this.#commandState = "exited";
  }

  /** Whether a recent sweep has given this signal to the whole group. Each sweep answers one such question. */
  async takeSweep(name: NodeJS.Signals): Promise<boolean> {
    const since = performance.now() - SWEEP_LIFE;
    const noted = this.#noted;
    this.#sentinel.dismiss();
    if (this.#commandState === "running") this.#sentinel = this.#post();
    await noted;
    return (this.#sweeps.get(name) ?? -Infinity) > since && this.#sweeps.delete(name);
  }

  /** Ends the watch, and leaves no process behind. Resolves with whether the guard or a sentinel got a signal. */
  async end(): Promise<boolean> {
    this.#sentinel.dismiss();
    await this.#noted;
    return this.#isSignalled;
  }

  #post(): Sentinel {
    const sentinel = new Sentinel();
    this.#noted = Promise.all([this.#noted, sentinel.ended.then((name) => name && this.#noteSweep(name))]);
    return sentinel;
  }

  async #noteSweep(name: EndingSignal): Promise<void> {
    const at = performance.now();
    this.#isSignalled = true;
    // systemd misses a process that has left the unit, as with `runuser -l` or `systemd-run --scope`.
    if (await new Group(process.pid).isInOneCgroup()) this.#sweeps.set(name, at);
  }
}
