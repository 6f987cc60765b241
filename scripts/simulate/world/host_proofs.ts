/**
 * A host that proves the end of its processes, as `local()` does. A proof may come late or never, but is never false.
 *
 * @module
 */

import type { InputEvent, MemberConfig } from "../../../src/core/input.ts";
import type { Machine } from "./machine.ts";
import { Random } from "./random.ts";
import type { Timeline } from "./timeline.ts";

/** The shares of proofs that are lost, and of those that only say that a process has ended. */
const LOST = 0.1;
const ONLY_ENDED = 0.2;

/** The host of one world. It draws its own random numbers. */
export class HostProofs<MemberState> {
  readonly #random: Random;
  readonly #running = new Map<Machine<MemberState>, string>();
  readonly #gone: string[] = [];

  /** A proof takes up to `delay` ms, and then goes to `deliver`. */
  constructor(
    seed: number,
    readonly delay: number,
    readonly timeline: Timeline,
    readonly deliver: (machine: Machine<MemberState>, event: InputEvent) => void,
  ) {
    this.#random = new Random(seed ^ 0x4057);
  }

  /** Tells a new process of all earlier ones. */
  started(machine: Machine<MemberState>, { witness }: MemberConfig): void {
    const isAlone = this.#running.size === 0;
    this.#running.set(machine, witness!.ownPlace!);
    this.deliver(machine, { kind: "ends", ended: [], gone: [...this.#gone], isAlone });
  }

  stopped(machine: Machine<MemberState>): void {
    const [random, places] = [this.#random, [this.#running.get(machine)!]];
    this.#running.delete(machine);
    this.#gone.push(...places);
    for (const [other, place] of this.#running) {
      if (random.chance(LOST)) continue;
      const ends = random.chance(ONLY_ENDED) ? { ended: places, gone: [] } : { ended: [], gone: places };
      this.timeline.after(random.between(0, this.delay), () => {
        if (this.#running.get(other) === place) this.deliver(other, { kind: "ends", ...ends, isAlone: false });
      });
    }
  }
}
