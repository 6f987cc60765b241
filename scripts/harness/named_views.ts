/**
 * Models the application thread's view of which named elections a member leads.
 *
 * @module
 */

import type { Effect } from "../../src/core/effect.ts";

interface NamedLead {
  readonly term: number;
  readonly slot: number;
  readonly generation: number;
}

interface NamedLease {
  readonly generation: number;
  readonly deadline: number;
  readonly wallDeadline: number;
}

/** The view of one member. */
export class NamedViews {
  readonly #leads = new Map<string, NamedLead>();
  readonly #leases: NamedLease[] = [];

  /** Applies an effect. */
  take(effect: Effect): void {
    if (effect.kind === "lead") {
      const { election, leading, term, slot, generation } = effect;
      if (leading) this.#leads.set(election, { term, slot, generation });
      else this.#leads.delete(election);
    }
    if (effect.kind !== "lease") return;
    const { slot, generation, deadline, wallDeadline } = effect;
    this.#leases[slot] = { generation, deadline, wallDeadline };
  }

  /** Returns the term if the member leads at these local times (ms), otherwise undefined. */
  termAt(election: string, now: number, wall: number): number | undefined {
    const lead = this.#leads.get(election);
    const lease = lead && this.#leases[lead.slot];
    const holds = lease?.generation === lead?.generation && now < (lease?.deadline ?? 0) &&
      wall < (lease?.wallDeadline ?? 0);
    return holds ? lead?.term : undefined;
  }

  /** Returns the elections that it leads at these times, with their terms. */
  ledAt(now: number, wall: number): [election: string, term: number][] {
    return [...this.#leads.keys()].flatMap((election): [string, number][] => {
      const term = this.termAt(election, now, wall);
      return term === undefined ? [] : [[election, term]];
    });
  }
}
