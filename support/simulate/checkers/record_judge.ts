/**
 * Checks the lemma that safety with a witness rests on: while a lease lasts, the stored record lists the set that was
 * current when the lease was counted. A broken lemma shows long before two members lead.
 *
 * @module
 */

import type { Effect } from "../../../src/core/effect.ts";
import { currentOf, keyOf, type WitnessRecord } from "../../../src/core/message/record.ts";
import type { Machine } from "../world/machine.ts";
import { Failure } from "./failure.ts";
import type { Ledger } from "./ledger.ts";

type Lease = Extract<Effect, { kind: "lease" }>;

/** A lease, and the record that its member had when it was counted. */
interface Counted {
  readonly lease: Lease;
  readonly record: WitnessRecord;
}

/** Watches the leases and the stored records of a world with a witness. */
export class RecordJudge<MemberState> {
  readonly #ledger: Ledger<MemberState>;
  /** By machine, then by slot. */
  readonly #leases = new Map<Machine<MemberState>, Map<number, Counted>>();
  /** The last stored record that is not a blank. A deletion does not change it. */
  #latest: WitnessRecord | undefined;

  constructor(ledger: Ledger<MemberState>, readonly checksLemma: boolean) {
    this.#ledger = ledger;
  }

  stopped(machine: Machine<MemberState>): void {
    this.#leases.delete(machine);
  }

  /** The host will prove an end. Those that it tells may not know that process's terms. */
  proved(time: number): void {
    this.#ledger.mayForget(time);
  }

  /** Checks a lease that has just been counted. */
  counted(machine: Machine<MemberState>, lease: Lease, time: number): void {
    const counted = { lease, record: machine.record! };
    this.#leases.set(machine, (this.#leases.get(machine) ?? new Map()).set(lease.slot, counted));
    this.#expectListed(machine, counted, time);
  }

  /** Checks a write that has just replaced `before`. */
  stored(before: WitnessRecord | null, next: WitnessRecord, time: number): void {
    if (next.sets.length === 0) return;
    this.#latest = next;
    const keys = next.sets.map(keyOf);
    // The writer may have heard of no voter of a set that it drops after a notice or a blank.
    const isRecovery = before === null || before.sets.length === 0 ||
      (before.notice && before.sets.some((set) => !keys.includes(keyOf(set))));
    if (isRecovery) this.#ledger.mayForget(time);
    for (const [machine, leases] of this.#leases) {
      for (const counted of leases.values()) this.#expectListed(machine, counted, time);
    }
  }

  #expectListed({ clock, plan }: Machine<MemberState>, { lease, record }: Counted, time: number): void {
    const left = Math.min(lease.deadline - clock.monotonicAt(time), lease.wallDeadline - clock.wallAt(time));
    if (!this.checksLemma || left <= 0) return;
    const [latest, set] = [this.#latest, currentOf(record)];
    if (latest?.lineage === record.lineage && latest.sets.some((each) => keyOf(each) === keyOf(set))) return;
    const text = `${plan.name} has a lease under set ${set.number} for ${left.toFixed(3)} ms more`;
    throw new Failure(time, "dropped-set", `${text}, but version ${latest?.version} does not list that set`);
  }
}
