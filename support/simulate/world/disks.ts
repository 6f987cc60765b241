/**
 * The disks of machines whose members have the option `state`. They draw their own random numbers, so they change
 * nothing in a seed without disks.
 *
 * @module
 */

import type { SavedState, Storage } from "../../../src/core/saved_state.ts";
import { Random } from "./random.ts";

/** Machines have disks in seeds and walks from this number on, unless they have a witness. */
export const FIRST_SEED_WITH_DISKS = 1_000_000;

/** The disk of one machine. A disk that is lost is replaced by another object. */
export interface Disk extends Storage {
  saved: SavedState | undefined;
}

/** All disks of a world. */
export class Disks {
  #isFaulty = false;
  readonly #random: Random;
  readonly #disks: (Disk | undefined)[];
  readonly #faultRate: number;

  /** In some seeds, only some machines have a disk. */
  constructor(seed: number, machines: number) {
    const random = this.#random = new Random(seed ^ 0xd15c);
    const share = random.pick([1, 1, 1, 0.6]);
    this.#faultRate = random.pick([0, 0.01, 0.05]);
    this.#disks = Array.from({ length: machines }, () => random.chance(share) ? { saved: undefined } : undefined);
  }

  /** While disks are faulty, writes fail, processes crash after them, and disks are lost. */
  setFaulty(isFaulty: boolean): void {
    this.#isFaulty = isFaulty;
  }

  /** The disk that a machine finds when it starts, if it has one. */
  mount(index: number): Disk | undefined {
    if (this.#disks[index] !== undefined && this.#strikes()) this.#disks[index] = { saved: undefined };
    return this.#disks[index];
  }

  /** Writes to a machine's disk. Returns the fault that ends the process before it sends anything, if there is one. */
  write(index: number, state: SavedState): "failed write" | "crash after write" | undefined {
    if (this.#strikes()) return "failed write";
    this.#disks[index]!.saved = state;
    return this.#strikes() ? "crash after write" : undefined;
  }

  #strikes(): boolean {
    return this.#isFaulty && this.#random.chance(this.#faultRate);
  }
}
