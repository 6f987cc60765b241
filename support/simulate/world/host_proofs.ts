/**
 * Hosts that prove the end of their processes. A proof may come late or never, but is never false. Either one host has
 * all members, as with `local()`, or each proves only the ends of its own, as with a store.
 *
 * @module
 */

import type { InputEvent, MemberConfig, WitnessConfig } from "../../../src/core/input.ts";
import type { Machine } from "./machine.ts";
import { Random } from "./random.ts";
import type { Timeline } from "./timeline.ts";
import type { WitnessPlan } from "./witness_plan.ts";

/** The shares of proofs that are lost, and of those that only say that a process has ended. */
const LOST = 0.1;
const ONLY_ENDED = 0.2;

/** The hosts of one world. They draw their own random numbers. */
export class HostProofs<MemberState> {
  readonly #random: Random;
  readonly #running = new Map<Machine<MemberState>, WitnessConfig>();
  readonly #gone: WitnessConfig[] = [];

  /** A proof takes up to the plan's `proofDelay`, and then goes to `deliver`. */
  constructor(
    seed: number,
    readonly plan: WitnessPlan,
    readonly timeline: Timeline,
    readonly deliver: (machine: Machine<MemberState>, event: InputEvent) => void,
  ) {
    this.#random = new Random(seed ^ 0x4057);
  }

  /** Tells a new process of the earlier ones on its host. */
  started(machine: Machine<MemberState>, config: MemberConfig): void {
    const witness = config.witness!;
    const isAlone = this.#running.size === 0 && (this.plan.isOneHost ?? !witness.isAdaptive);
    this.#running.set(machine, witness);
    const gone = this.#gone.filter((earlier) => isNeighbour(earlier, witness)).map(({ ownPlace }) => ownPlace!);
    this.deliver(machine, { kind: "ends", ended: [], gone, isAlone });
  }

  stopped(machine: Machine<MemberState>): void {
    const [random, stopped] = [this.#random, this.#running.get(machine)!];
    const { proofDelay = 0, areProofsSure } = this.plan;
    const fails = (share: number): boolean => areProofsSure !== true && random.chance(share);
    const places = [stopped.ownPlace!];
    this.#running.delete(machine);
    this.#gone.push(stopped);
    for (const [other, witness] of this.#running) {
      if (!isNeighbour(stopped, witness) || fails(LOST)) continue;
      const ends = fails(ONLY_ENDED) ? { ended: places, gone: [] } : { ended: [], gone: places };
      this.timeline.after(random.between(0, proofDelay), () => {
        if (this.#running.get(other) === witness) this.deliver(other, { kind: "ends", ...ends, isAlone: false });
      });
    }
  }
}

function isNeighbour(one: WitnessConfig, other: WitnessConfig): boolean {
  return !one.isAdaptive || (one.machine !== undefined && one.machine === other.machine);
}
