/**
 * Models the application thread's view of the elections that a member leads.
 *
 * @module
 */

import type { Effect } from "../../../src/core/effect.ts";
import { DEFAULT_ELECTION } from "../../../src/core/message/message.ts";

/** What `isLeader()` reads. */
export interface View {
  readonly leading: boolean;
  readonly term: number;
  readonly deadline: number;
  readonly wallDeadline: number;
}

const NO_VIEW: View = { leading: false, term: 0, deadline: -Infinity, wallDeadline: -Infinity };

/** The views of one member. */
export class Views {
  readonly #leads = new Map<string, Extract<Effect, { kind: "lead" }>>();
  readonly #leases: Extract<Effect, { kind: "lease" }>[] = [];

  /** Applies an effect. */
  take(effect: Effect): void {
    if (effect.kind === "lease") this.#leases[effect.slot] = effect;
    if (effect.kind !== "lead") return;
    const { election = DEFAULT_ELECTION } = effect;
    if (effect.leading) this.#leads.set(election, effect);
    else this.#leads.delete(election);
  }

  /** Returns an election's view, whether or not its lease has expired. */
  of(election = DEFAULT_ELECTION): View {
    const lead = this.#leads.get(election);
    if (lead === undefined) return NO_VIEW;
    const lease = this.#leases[lead.slot];
    const { deadline, wallDeadline } = lease?.generation === lead.generation ? lease : NO_VIEW;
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
