/**
 * The loop's side of the elections: the views that show the application whether it leads, and the gates that withhold
 * a leadership until its token is minted.
 *
 * @module
 */

import type { Effect } from "../core/effect.ts";
import type { InputEvent } from "../core/input.ts";
import { LeaseView, SharedLeases } from "../ipc/lease_view.ts";
import type { MintGate } from "./mint_gate.ts";
import type { LoopCommand } from "../ipc/protocol.ts";

type Lead = Extract<Effect, { kind: "lead" }>;
type Lease = Extract<Effect, { kind: "lease" }>;

type Enter = Extract<LoopCommand, { type: "enter" }>;
type LastResort = Extract<LoopCommand, { type: "last-resort" }>;

interface Entry {
  readonly view: LeaseView;
  readonly gate: MintGate | undefined;
}

/** The elections that this member stands in. The default one has no name here. */
export class Leads {
  readonly #leases: SharedLeases;
  readonly #entries = new Map<string | undefined, Entry>();
  readonly #makeGate: ((election: string | undefined) => MintGate) | undefined;

  readonly #run: (event: InputEvent) => void;
  /** Commands queued until the core has its peers, which must be its first input. */
  #early: (Enter | LastResort)[] | undefined = [];

  /** `run` passes an event to the core. `makeGate` is undefined unless tokens are minted externally. */
  constructor(
    { leases, view }: Pick<Extract<LoopCommand, { type: "start" }>, "leases" | "view">,
    run: (event: InputEvent) => void,
    makeGate: ((election: string | undefined) => MintGate) | undefined,
  ) {
    this.#leases = new SharedLeases(leases);
    this.#run = run;
    this.#makeGate = makeGate;
    this.#add(undefined, view);
  }

  #add(election: string | undefined, view: SharedArrayBuffer): void {
    this.#entries.set(election, { view: new LeaseView(this.#leases, view), gate: this.#makeGate?.(election) });
  }

  /** Runs the queued commands. Call it once the core has its peers. */
  begin(): void {
    const early = this.#early ?? [];
    this.#early = undefined;
    for (const command of early) command.type === "enter" ? this.enter(command) : this.setLastResort(command);
  }

  /** Enters an election. */
  enter(command: Enter): void {
    if (this.#early !== undefined) return void this.#early.push(command);
    const { election, view, byWeight, rebalances, isShard } = command;
    this.#add(election, view);
    this.#run({ kind: "enter", election, byWeight, rebalances, isShard });
  }

  /** Sets whether the member leads an election, which may be the default one, only while no other member can. */
  setLastResort(command: LastResort): void {
    if (this.#early === undefined) this.#run({ ...command, kind: "last-resort" });
    else this.#early.push(command);
  }

  /** Withdraws from an election. */
  withdraw(election: string): void {
    if (this.#early === undefined) this.#run({ kind: "withdraw", election });
    else this.#early = this.#early.filter((command) => command.election !== election);
    this.#entries.delete(election);
  }

  /** Returns an election's mint gate, if it has one. */
  gateOf(election: string | undefined): MintGate | undefined {
    return this.#entries.get(election)?.gate;
  }

  /** Publishes whether this member leads an election. */
  show({ election, leading, term, slot, generation }: Lead): void {
    this.#entries.get(election)?.view.publish({ leading, term, slot, generation });
  }

  /** Publishes a lease's deadline. `deadline` is on the application thread's clock. */
  prolong({ slot, generation, wallDeadline }: Lease, deadline: number): void {
    this.#leases.publish({ slot, generation, deadline, wallDeadline });
  }

  /** Clears all leaderships when the loop ends. */
  clear(): void {
    for (const { view } of this.#entries.values()) view.publish({ leading: false, term: 0, slot: 0, generation: 0 });
    this.#entries.clear();
  }
}
