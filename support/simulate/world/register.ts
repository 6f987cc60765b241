/**
 * The simulated witness: a linearizable compare-and-swap register that holds the record as text. Requests and answers
 * travel apart, so a write may be stored long after its writer has given up on it.
 *
 * @module
 */

import { LIMITS } from "../../../src/base/limits.ts";
import type { Effect } from "../../../src/core/effect.ts";
import type { WitnessRecord } from "../../../src/core/message/record.ts";
import { formatRecord, parseRecord } from "../../../src/wire/record_text.ts";
import { Random } from "./random.ts";
import type { Timeline } from "./timeline.ts";
import type { Service, WitnessPlan } from "./witness_plan.ts";

type Swap = Extract<Effect, { kind: "witness" }>["swap"];

/** A stored text, and the record in it. */
interface Entry {
  readonly text: string | undefined;
  readonly record: WitnessRecord | null;
}

const NOTHING: Entry = { text: undefined, record: null };

/** The witness of one world. It draws its own random numbers. */
export class Register {
  /** The requests that were sent, and the writes among them that were stored. */
  readonly counts = { reads: 0, writes: 0, stored: 0 };
  /** The indexes of the machines that cannot reach it. */
  readonly offline = new Set<number>();
  /** The ms that are added to the requests of a machine, and to the answers. */
  readonly lags = new Map<number, { readonly forth: number; readonly back: number }>();
  /** What a witness must not do: write without comparing, or read from a replica that is some changes behind. */
  readonly flaws = { compares: true, behind: 0 };
  service: Service;
  /** Requests of an earlier era are lost. */
  era = 0;
  readonly #plan: WitnessPlan;
  readonly #timeline: Timeline;
  readonly #random: Random;
  /** What it stores now comes last. */
  readonly #history: Entry[] = [NOTHING];

  /** `onStored` is called when a write has replaced `before`. */
  constructor(
    seed: number,
    plan: WitnessPlan,
    timeline: Timeline,
    readonly onStored: (before: WitnessRecord | null, next: WitnessRecord) => void,
  ) {
    this.#plan = plan;
    this.#timeline = timeline;
    this.#random = new Random(seed ^ 0x317e55);
    this.service = plan.service;
  }

  /** What it stores now. */
  get record(): WitnessRecord | null {
    return this.#history.at(-1)!.record;
  }

  /** Reads or swaps for a machine, as `WitnessRelay` does. `answer` is called once, with undefined for a failure. */
  ask(machine: number, swap: Swap, answer: (record: WitnessRecord | null | undefined) => void): void {
    this.counts[swap === undefined ? "reads" : "writes"]++;
    let isOpen = true;
    const end = (record?: WitnessRecord | null): void => {
      if (isOpen) answer(record);
      isOpen = false;
    };
    const { era } = this;
    const { forth = 0, back = 0 } = this.lags.get(machine) ?? {};
    const travel = (lag: number, arrive: () => void): void => {
      const { loss, usual, slow, worst } = this.service;
      const random = this.#random;
      const isLost = this.offline.has(machine) || random.chance(loss);
      // A lost request either fails or hangs.
      if (isLost && random.chance(0.5)) return;
      const delay = lag + random.between(0, random.chance(slow) ? worst : usual);
      this.#timeline.after(delay, () => isLost || era !== this.era ? end() : arrive());
    };
    const reply = (record: WitnessRecord | null): void => travel(back, () => end(record));
    const read = (): void => travel(forth, () => reply(this.#history.at(-1 - this.flaws.behind)!.record));
    if (swap === undefined) read();
    else travel(forth, () => this.#swap(swap) ? reply(this.record) : travel(back, read));
    this.#timeline.after(LIMITS.storeCallTimeout, end);
  }

  /** Deletes the record. */
  erase(): void {
    this.#history.push(NOTHING);
  }

  /** Undoes that many changes, as a restored backup does. A witness must not. */
  rollBack(changes: number): void {
    this.#history.splice(-changes);
  }

  /** Lets all machines reach it promptly. */
  heal(): void {
    this.offline.clear();
    this.lags.clear();
    this.service = this.#plan.service;
  }

  #swap({ base, next }: NonNullable<Swap>): boolean {
    const before = this.#history.at(-1)!;
    if (this.flaws.compares && before.text !== (base === null ? undefined : textOf(base))) return false;
    const text = textOf(next);
    this.#history.push({ text, record: parseRecord(text, "simulated").record });
    this.counts.stored++;
    this.onStored(before.record, next);
    return true;
  }
}

function textOf(record: WitnessRecord): string {
  return formatRecord({ record, key: undefined });
}
