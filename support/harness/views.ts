/**
 * The application thread's view of the elections that a member leads. The shipped `LeaseView` decides whether a lead
 * counts on the lease in its slot. The deadlines are kept unrounded here, because `isLeader()` can only end a lease
 * earlier, and that would hide a short overlap.
 *
 * @module
 */

import type { Effect } from "../../src/core/effect.ts";
import { DEFAULT_ELECTION } from "../../src/core/message/message.ts";
import { LeaseClock } from "../../src/ipc/lease_clock.ts";
import { LeaseView, SharedLeases } from "../../src/ipc/lease_view.ts";
import { SYSTEM_CLOCK } from "../../src/base/clock.ts";

/** What `isLeader()` reads. */
export interface View {
  readonly leading: boolean;
  readonly term: number;
  readonly deadline: number;
  readonly wallDeadline: number;
}

const NO_VIEW: View = { leading: false, term: 0, deadline: -Infinity, wallDeadline: -Infinity };
/** By this clock, no deadline has passed. */
const BEFORE_ALL = new LeaseClock({ ...SYSTEM_CLOCK, now: () => -Infinity, wall: () => -Infinity });

/** The views of one member. */
export class Views {
  readonly #shared = new SharedLeases();
  readonly #leads = new Map<string, { readonly view: LeaseView; readonly slot: number; readonly term: number }>();
  readonly #leases: Extract<Effect, { kind: "lease" }>[] = [];

  /** Applies an effect. */
  take(effect: Effect): void {
    if (effect.kind === "lease") this.#shared.publish(this.#leases[effect.slot] = effect);
    if (effect.kind !== "lead") return;
    const { election = DEFAULT_ELECTION, leading, slot, term } = effect;
    if (!leading) return void this.#leads.delete(election);
    const view = this.#leads.get(election)?.view ?? new LeaseView(this.#shared, undefined, BEFORE_ALL);
    view.publish(effect);
    this.#leads.set(election, { view, slot, term });
  }

  /** Returns an election's view, whether or not its lease has expired. */
  of(election = DEFAULT_ELECTION): View {
    const lead = this.#leads.get(election);
    if (lead === undefined) return NO_VIEW;
    const { deadline, wallDeadline } = (lead.view.isLeader() ? this.#leases[lead.slot] : undefined) ?? NO_VIEW;
    return { leading: true, term: lead.term, deadline, wallDeadline };
  }

  /** Returns the term if the member leads at these local times (ms), otherwise undefined. */
  termAt(election: string, now: number, wall: number): number | undefined {
    const { term, deadline, wallDeadline } = this.of(election);
    return now < deadline && wall < wallDeadline ? term : undefined;
  }

  /** Returns the named elections that it leads at these times, with their terms. */
  ledAt(now: number, wall: number): [election: string, term: number][] {
    return [...this.#leads.keys()].flatMap((election): [string, number][] => {
      const term = this.termAt(election, now, wall);
      return term === undefined || election === DEFAULT_ELECTION ? [] : [[election, term]];
    });
  }
}
