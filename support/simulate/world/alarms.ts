/**
 * The timers that make members tick.
 *
 * @module
 */

import type { Machine } from "./machine.ts";
import type { Random } from "./random.ts";
import type { Timeline } from "./timeline.ts";

/** Slack for rounding when a local time is turned into a true one, in ms. */
const ROUNDING = 1e-6;

/** Calls `tick` when a member is due, or up to `lateness` ms later. `local` is its monotonic time. */
export class Alarms<MemberState> {
  constructor(
    readonly timeline: Timeline,
    readonly random: Random,
    readonly lateness: number,
    readonly tick: (machine: Machine<MemberState>, local: number) => void,
  ) {}

  /** Schedules the next tick. An early tick is rescheduled only when it fires, which keeps the queue short. */
  set(machine: Machine<MemberState>): void {
    const { timeline, lateness } = this;
    const due = Math.max(timeline.now, machine.clock.whenMonotonic(machine.wakeAt()) + ROUNDING);
    if (due >= machine.tickAt || due === Infinity) return;
    const late = lateness > 0 ? this.random.unit() ** 4 * lateness : 0;
    const time = due + late;
    if (time >= machine.tickAt) return;
    machine.tickAt = time;
    timeline.at(time, () => {
      if (machine.tickAt !== time || machine.phase !== "running") return;
      machine.tickAt = Infinity;
      const local = machine.clock.monotonicAt(timeline.now);
      if (machine.wakeAt() > local) this.set(machine);
      else this.tick(machine, local);
    });
  }

  /** Schedules the tick anew, after the rate of the clock has changed. */
  reset(machine: Machine<MemberState>): void {
    machine.tickAt = Infinity;
    if (machine.phase === "running") this.set(machine);
  }
}
