/**
 * The loop's side of named elections: the views that show the application whether it leads, and the gates that withhold
 * a leadership until its token is minted.
 *
 * @module
 */

import type { Effect } from "../core/effect.ts";
import type { InputEvent } from "../core/input.ts";
import { NamedView, SharedLeases } from "../ipc/lease_view.ts";
import type { MintGate } from "./mint_gate.ts";
import type { LoopCommand } from "../ipc/protocol.ts";

type Lead = Extract<Effect, { kind: "lead" }>;
type Lease = Extract<Effect, { kind: "lease" }>;

type Enter = Extract<LoopCommand, { type: "enter" }>;
type LastResort = Extract<LoopCommand, { type: "last-resort" }>;

interface Entry {
  readonly view: NamedView;
  readonly gate: MintGate | undefined;
}

/** The named elections that this member stands in. */
export class NamedLeads {
  readonly #leases: SharedLeases;
  readonly #entries = new Map<string, Entry>();
  readonly #makeGate: ((election: string) => MintGate) | undefined;

  readonly #run: (event: InputEvent) => void;
  /** Commands queued until the core has its peers, which must be its first input. */
  #early: (Enter | LastResort)[] | undefined = [];

  /** `run` passes an event to the core. `makeGate` is undefined unless tokens are minted externally. */
  constructor(
    leases: SharedArrayBuffer,
    run: (event: InputEvent) => void,
    makeGate: ((election: string) => MintGate) | undefined,
  ) {
    this.#leases = new SharedLeases(leases);
    this.#run = run;
    this.#makeGate = makeGate;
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
    const { election, view, byWeight, rebalances } = command;
    this.#entries.set(election, { view: new NamedView(this.#leases, view), gate: this.#makeGate?.(election) });
    this.#run({ kind: "enter", election, byWeight, rebalances });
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
  gateOf(election: string): MintGate | undefined {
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
